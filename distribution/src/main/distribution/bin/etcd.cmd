@echo off
rem Starts one member, with etcd's flags and environment variables.
setlocal EnableExtensions DisableDelayedExpansion
if not exist "%~dp0..\lib\run-java.cmd" (
  echo etcd.cmd was copied away from its distribution: unpack all of Quoin, and add its bin to the PATH 1>&2
  exit /b 1
)
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" etcd
exit /b %ERRORLEVEL%
