@echo off
rem Works on the data directory of a member that does not run; --help lists the commands.
setlocal EnableExtensions DisableDelayedExpansion
if not exist "%~dp0..\lib\run-java.cmd" (
  echo etcdutl.cmd was copied away from its distribution: unpack all of Quoin, and add its bin to the PATH 1>&2
  exit /b 1
)
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" etcdutl
exit /b %ERRORLEVEL%
