@echo off
rem Starts one member, with etcd's flags and environment variables.
setlocal EnableExtensions DisableDelayedExpansion
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" etcd
exit /b %ERRORLEVEL%
