using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Peers;

/// <summary>
/// A libp2p peer in its own process, which takes commands as lines of JSON.
/// Vivim.Tests/scripts/interop/libp2p.mjs defines them.
/// </summary>
internal sealed class PeerProcess : IDisposable
{
    /// <summary>Generous: it only bounds a failure.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<int, TaskCompletionSource<JsonElement>> asked = new();
    private readonly Task<string> ended;
    private int lastId;

    public PeerProcess(string program, params IEnumerable<string> arguments)
    {
        Process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        ended = Task.Run(ReadAnswers);
    }

    public Process Process { get; }

    /// <summary>Runs a command and returns its result. Commands may overlap.</summary>
    /// <exception cref="FaultsException">The command has failed, or the process has ended.</exception>
    public async Task<JsonElement> Ask(string command, object? arguments = null)
    {
        var id = Interlocked.Increment(ref lastId);
        var answer = asked[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate) Process.StandardInput.WriteLine(JsonSerializer.Serialize(new { id, command, arguments }));
        if (await Task.WhenAny(answer.Task, ended).WaitAsync(Limit) == ended)
            throw new FaultsException($"the peer has ended during {command}: {await ended}");
        var said = await answer.Task;
        return said.TryGetProperty("error", out var error) ? throw new FaultsException($"{command}: {error}") : said.GetProperty("result");
    }

    public void Dispose()
    {
        Process.Kill();
        Process.Dispose();
    }

    /// <returns>What the process has written on standard error.</returns>
    private async Task<string> ReadAnswers()
    {
        var (output, errors) = (Process.StandardOutput, Process.StandardError.ReadToEndAsync());
        while (await output.ReadLineAsync() is { } line)
        {
            var said = JsonElement.Parse(line);
            if (asked.TryRemove(said.GetProperty("id").GetInt32(), out var answer)) answer.SetResult(said);
        }

        return await errors;
    }
}
