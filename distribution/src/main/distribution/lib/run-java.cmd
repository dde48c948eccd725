@echo off
rem Called by the scripts in bin with the program's name; its arguments are in QUOIN_ARGUMENTS. See docs\deployment.md.
rem There are no blocks in parentheses, because a path may contain a parenthesis.
for %%d in ("%~dp0..") do set "_quoin_home=%%~fd"
set "_quoin_lib=%_quoin_home%\lib"

set "_quoin_java="
for %%j in (java.exe) do set "_quoin_java=%%~$PATH:j"
if defined JAVA_HOME set "_quoin_java=%JAVA_HOME%\bin\java.exe"
if exist "%_quoin_home%\runtime\bin\java.exe" set "_quoin_java=%_quoin_home%\runtime\bin\java.exe"
if defined QUOIN_JAVA set "_quoin_java=%QUOIN_JAVA%"
if exist "%_quoin_java%" goto version
echo %1: no java found: install a JDK 25 or newer, or set JAVA_HOME 1>&2
exit /b 1

:version
for %%j in ("%_quoin_java%") do set "_quoin_release=%%~dpj..\release"
if not exist "%_quoin_release%" goto options
set "_quoin_version=25"
for /f "usebackq tokens=1,2 delims==.-" %%a in ("%_quoin_release%") do if "%%a"=="JAVA_VERSION" set _quoin_version=%%b
set _quoin_version=%_quoin_version:"=%
if %_quoin_version% geq 25 goto options
echo %1: "%_quoin_java%" is older than Java 25: set JAVA_HOME to the directory of a JDK 25 or newer 1>&2
exit /b 1

:options
if %1==etcd goto server
for %%v in (JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS QUOIN_JAVA_OPTS) do if defined %%v call :hide_server_options %%v
set _quoin_options="@%_quoin_lib%\bulk.options" -Djdk.http.auth.tunneling.disabledSchemes= %QUOIN_JAVA_OPTS% %QUOIN_TOOL_OPTS%
if %1==etcdctl set _quoin_options="@%_quoin_lib%\bulk.options" -Djdk.http.auth.tunneling.disabledSchemes= %QUOIN_ETCDCTL_OPTS%
goto run

:server
set "_quoin_heap=-XX:MaxRAMPercentage=25"
if defined QUOIN_HEAP set "_quoin_heap=-Xmx%QUOIN_HEAP%"
set _quoin_options=%_quoin_heap% -XX:+ExitOnOutOfMemoryError --add-opens=java.base/sun.nio.ch=ALL-UNNAMED -Dio.netty.allocator.type=pooled %QUOIN_JAVA_OPTS%

:run
set "_quoin_path=%_quoin_lib%\launcher.jar;%_quoin_lib%\org.apache.felix.framework.jar;%_quoin_lib%\snakeyaml.jar"
set "_quoin_path=%_quoin_path%;%_quoin_lib%\jna.jar;%_quoin_lib%\lib.log.jar;%_quoin_lib%\settings.jar"
"%_quoin_java%" "@%_quoin_lib%\windows.options" %_quoin_options% -cp "%_quoin_path%" "-Dquoin.home=%_quoin_home%" dev.quoin.launcher.WindowsMain %1
exit /b %ERRORLEVEL%

rem As in run-java.sh, takes the options that are for a member out of the variable %1. It does not look into files of options.
:hide_server_options
setlocal EnableDelayedExpansion
set "_quoin_rest=!%1!"
set "_quoin_kept=-"
set "_quoin_left_out="
set "_quoin_any="
:next_option
set "_quoin_word="
for /f "tokens=1*" %%a in ("!_quoin_rest!") do set "_quoin_word=%%a" & set "_quoin_rest=%%b"
if not defined _quoin_word goto options_read
set _quoin_start= !_quoin_word:"=!
if "!_quoin_start:~1,1!"=="-" set "_quoin_left_out="
if "!_quoin_start:~1,1!"=="@" set "_quoin_left_out="
for %%p in (-javaagent: -agentlib: -agentpath: -Xrun -Dcom.sun.management. -XX:+ManagementServer -XX:StartFlightRecording -Xlog -verbose -XX:+AlwaysPreTouch) do if not "!_quoin_start: %%p=!"=="!_quoin_start!" set "_quoin_left_out=1"
if defined _quoin_left_out set "_quoin_any=1"
if not defined _quoin_left_out set "_quoin_kept=!_quoin_kept! !_quoin_word!"
if defined _quoin_rest goto next_option
:options_read
if not defined _quoin_any exit /b 0
rem The variables of a loop outlast endlocal. The hyphen makes the inner loop run when nothing is kept.
for /f "delims=" %%s in ("!%1!") do for /f "tokens=1*" %%j in ("!_quoin_kept!") do endlocal & set "QUOIN_SAVED_%1=%%s" & set "%1=%%k"
exit /b 0
