@echo off
rem Starts a development server on Windows, or sends commands to a running one. See docs\api\windows.md.
rem Paths stay in quotes and out of parentheses, because they may contain spaces, ampersands and parentheses.
setlocal EnableExtensions DisableDelayedExpansion

set "sp_root=%~dp0.."
set "sp_lib=%sp_root%\lib"
if not exist "%sp_root%\bundles" set "sp_lib=%sp_root%\runtime\launcher\target\stillpoint\lib"
if not exist "%sp_lib%\stillpoint-launcher.jar" goto not_built

set "sp_java="
for %%j in (java.exe) do set "sp_java=%%~$PATH:j"
if defined JAVA_HOME set "sp_java=%JAVA_HOME%\bin\java.exe"
if exist "%sp_root%\jre\bin\java.exe" set "sp_java=%sp_root%\jre\bin\java.exe"
if not defined sp_java goto no_java
if not exist "%sp_java%" goto no_java

rem Reading the release file avoids starting a JVM.
set "sp_release=%sp_java%\..\..\release"
set "sp_version=25"
if not exist "%sp_release%" goto choose_options
for /f "usebackq tokens=1,2 delims==" %%a in ("%sp_release%") do if "%%a"=="JAVA_VERSION" set sp_version=%%b
for /f "delims=.-" %%a in ("%sp_version:"=%") do set "sp_version=%%a"
if %sp_version% LSS 25 goto no_java

:choose_options
rem Clients and development servers both favor a quick start.
set "sp_flags=-XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"

rem STILLPOINT_JAVA_OPTS is only for a server. No server takes --data here, so the first argument tells.
set "sp_first=%~1     "
set "sp_first=%sp_first:~0,5%"
if "%sp_first%"=="--dat" goto run
if "%sp_first%"=="--url" goto run
if not "%sp_first:~0,1%"=="-" if not "%sp_first%"=="start" goto run
set sp_flags=%sp_flags% -XX:+ExitOnOutOfMemoryError -XX:ReservedCodeCacheSize=192m -Dstillpoint.preload=true %STILLPOINT_JAVA_OPTS%

:run
"%sp_java%" %sp_flags% "-Dstillpoint.program=%~f0" -cp "%sp_lib%\*" io.stillpoint.launcher.Main %*
exit /b %ERRORLEVEL%

:not_built
echo stillpoint: the server's jars are missing. Unpack the archive again, or build the checkout with Maven. 1>&2
exit /b 1

:no_java
echo stillpoint: Stillpoint needs Java 25 or newer. Set JAVA_HOME to its folder. 1>&2
exit /b 2
