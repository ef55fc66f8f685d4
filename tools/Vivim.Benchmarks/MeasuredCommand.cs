using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Vivim.Faults.Cluster;

namespace Vivim.Benchmarks;

/// <summary>One run of the real <c>vivim</c>, and what its process took.</summary>
internal sealed record MeasuredCommand(JsonElement Output, TimeSpan ProcessorTime, long PeakBytes)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    /// <summary>Samples the process while it runs, because the system forgets its figures when it ends.</summary>
    /// <exception cref="InvalidOperationException">The command has failed, and has said why on standard error.</exception>
    public static async Task<MeasuredCommand> Run(IReadOnlyList<string> arguments)
    {
        var program = BuiltProgram.Cli();
        var start = new ProcessStartInfo(program[0], [.. program.Skip(1), .. arguments, "--json"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var processorTime = TimeSpan.Zero;
        var peakBytes = 0L;
        try
        {
            while (!process.HasExited)
            {
                process.Refresh();
                processorTime = process.TotalProcessorTime;
                peakBytes = Math.Max(peakBytes, process.PeakWorkingSet64);
                await Task.Delay(Poll);
            }
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            // It has ended during a sample.
            await process.WaitForExitAsync();
        }

        return process.ExitCode == 0
            ? new MeasuredCommand(JsonSerializer.Deserialize<JsonElement>(await output), processorTime, peakBytes)
            : throw new InvalidOperationException($"vivim {string.Join(' ', arguments)} has ended with {process.ExitCode}");
    }
}
