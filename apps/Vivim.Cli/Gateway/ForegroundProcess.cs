using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Vivim.Cli.Output;

namespace Vivim.Cli.Gateway;

/// <summary>Runs a child that shares this process's standard streams, and gets the signals that would end it.</summary>
internal static partial class ForegroundProcess
{
    // POSIX fixes these numbers. The values of PosixSignal are the runtime's own.
    private const int Hangup = 1;
    private const int Interrupt = 2;
    private const int Quit = 3;
    private const int Terminate = 15;

    /// <summary>Waits for the child, however long it takes to stop.</summary>
    /// <returns>Its exit code, or 128 plus the number of the signal that ended it.</returns>
    /// <exception cref="CommandFailedException">It cannot be started.</exception>
    public static async Task<int> RunAsync(ProcessStartInfo start)
    {
        // The handlers come first, so that an early signal leaves no orphan.
        var started = new TaskCompletionSource<int>();
        using var hangup = Forward(PosixSignal.SIGHUP, Hangup, started.Task);
        using var interrupt = Forward(PosixSignal.SIGINT, Interrupt, started.Task);
        using var quit = Forward(PosixSignal.SIGQUIT, Quit, started.Task);
        using var terminate = Forward(PosixSignal.SIGTERM, Terminate, started.Task);
        using var child = new Process { StartInfo = start };
        try
        {
            child.Start();
        }
        catch (Win32Exception e)
        {
            throw new CommandFailedException("NODE_FAILED", e.Message, e);
        }

        started.SetResult(child.Id);
        await child.WaitForExitAsync();
        return child.ExitCode;
    }

    private static PosixSignalRegistration Forward(PosixSignal signal, int number, Task<int> childId) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            // Windows itself tells every process of the console.
            if (!OperatingSystem.IsWindows()) _ = SendAsync(childId, number);
        });

    private static async Task SendAsync(Task<int> childId, int signal) => _ = Kill(await childId, signal);

    [LibraryImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Kill(int processId, int signal);
}
