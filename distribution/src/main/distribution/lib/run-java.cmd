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
set _quoin_options="@%_quoin_lib%\bulk.options" -Djdk.http.auth.tunneling.disabledSchemes= %QUOIN_JAVA_OPTS%
if %1==etcdctl set _quoin_options="@%_quoin_lib%\bulk.options" -Djdk.http.auth.tunneling.disabledSchemes= %QUOIN_ETCDCTL_OPTS%
if not %1==etcd goto run
set "_quoin_heap=-XX:MaxRAMPercentage=25"
if defined QUOIN_HEAP set "_quoin_heap=-Xmx%QUOIN_HEAP%"
set _quoin_options=%_quoin_heap% -XX:+ExitOnOutOfMemoryError --add-opens=java.base/sun.nio.ch=ALL-UNNAMED -Dio.netty.allocator.type=pooled %QUOIN_JAVA_OPTS%

:run
set "_quoin_path=%_quoin_lib%\launcher.jar;%_quoin_lib%\org.apache.felix.framework.jar;%_quoin_lib%\snakeyaml.jar"
set "_quoin_path=%_quoin_path%;%_quoin_lib%\jna.jar;%_quoin_lib%\lib.log.jar;%_quoin_lib%\settings.jar"
"%_quoin_java%" "@%_quoin_lib%\windows.options" %_quoin_options% -cp "%_quoin_path%" "-Dquoin.home=%_quoin_home%" dev.quoin.launcher.WindowsMain %1
exit /b %ERRORLEVEL%
