@echo off
rem The command-line client; --help lists the commands.
setlocal EnableExtensions DisableDelayedExpansion
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" etcdctl
exit /b %ERRORLEVEL%
