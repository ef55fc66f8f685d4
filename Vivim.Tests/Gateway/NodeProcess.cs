using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vivim.Client;

namespace Vivim.Tests.Gateway;

/// <summary>
/// The real gateway as a child process on free loopback ports. Killed when disposed, if it still runs.
/// </summary>
internal sealed partial class NodeProcess : IAsyncDisposable
{
    /// <summary>Settings with which no block follows the first while a test runs. Rules-version 4 has no blocks on demand.</summary>
    public const string Stalled = """
        testing.missing-rules-versions = 1
        consensus.stall-limit = 3600s
        genesis { block-interval = 600s, empty-block-interval = 600s }
        """;

    /// <summary>Generous: it only bounds a failure.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly Process process;
    private readonly StringBuilder output = new();
    private readonly StringBuilder error = new();
    private readonly TaskCompletionSource<(Uri Http, Uri Grpc)> greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private GrpcChannel? channel;
    private VivimClient? client;

    private NodeProcess(NodeStart start)
    {
        process = new Process { StartInfo = start.Info() };
        process.OutputDataReceived += (_, line) => OnOutput(line.Data);
        process.ErrorDataReceived += (_, line) => Keep(error, line.Data);
    }

    /// <summary>The assembly that was built together with the tests.</summary>
    public static string Assembly { get; } = Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory, "..", "..", "Vivim.Gateway", new DirectoryInfo(AppContext.BaseDirectory).Name, "Vivim.Gateway.dll"));

    /// <summary>The node's own, also where it runs under a tool.</summary>
    public int Id => process.Id;

    public Uri Http { get; private set; } = null!;

    public Uri Grpc { get; private set; } = null!;

    public GrpcChannel Channel =>
        channel ??= GrpcChannel.ForAddress(Grpc, new GrpcChannelOptions { MaxSendMessageSize = null, MaxReceiveMessageSize = null });

    public VivimClient Client => client ??= VivimClient.Connect(Grpc);

    /// <summary>Starts a node and waits until it is ready.</summary>
    public static async Task<NodeProcess> StartAsync(NodeStart start)
    {
        var node = Launch(start);
        try
        {
            await node.ReadyAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public static Task<NodeProcess> StartAsync(NodeFiles files, string? settings = null) =>
        StartAsync(new NodeStart(files) { Settings = settings });

    /// <summary>Runs `init --recover-validator` to its end.</summary>
    public static async Task<(int Code, string Output, string Error)> RecoverAsync(NodeStart start, params string[] options)
    {
        await using var command = Launch(start with { Arguments = ["init", "--recover-validator", .. options] });
        var exit = await command.ExitAsync();
        return (exit.Code, string.Join('\n', command.Output), exit.Error);
    }

    /// <summary>Starts a node and does not wait.</summary>
    public static NodeProcess Launch(NodeStart start)
    {
        var node = new NodeProcess(start);
        node.process.Start();
        node.process.BeginOutputReadLine();
        node.process.BeginErrorReadLine();
        return node;
    }

    /// <summary>Starts what is expected to end by itself.</summary>
    public static async Task<NodeExit> RunAsync(NodeStart start)
    {
        await using var node = Launch(start);
        return await node.ExitAsync();
    }

    /// <summary>Waits until /readyz answers 200.</summary>
    public async Task ReadyAsync()
    {
        var exit = process.WaitForExitAsync();
        if (await Task.WhenAny(greeted.Task, exit).WaitAsync(Limit) == exit)
            throw new InvalidOperationException($"the node ended with {process.ExitCode}: {Text(error)}{Text(output)}");
        (Http, Grpc) = await greeted.Task;
        try
        {
            await Eventually.Async(IsReadyAsync);
        }
        catch (HttpRequestException e)
        {
            var state = process.HasExited ? $"has ended with {process.ExitCode}" : "still runs";
            throw new InvalidOperationException($"/readyz has failed, and the node {state}: {Text(error)}{Text(output)}", e);
        }
    }

    /// <summary>Whether /readyz answers 200.</summary>
    public async Task<bool> IsReadyAsync()
    {
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri(Http, "readyz"));
        return response.StatusCode == HttpStatusCode.OK;
    }

    /// <summary>What it has written to standard output so far.</summary>
    public IReadOnlyList<string> Output => Text(output).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>SIGKILL.</summary>
    public async Task KillAsync()
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
    }

    /// <summary>SIGTERM; the node must end in peace.</summary>
    public async Task StopAsync()
    {
        Terminate();
        var exit = await ExitAsync();
        Assert.Equal("", exit.Error);
        Assert.Equal(0, exit.Code);
    }

    /// <summary>SIGTERM.</summary>
    public void Terminate()
    {
        using var kill = Process.Start("kill", ["-TERM", $"{process.Id}"]);
        kill.WaitForExit();
        Assert.Equal(0, kill.ExitCode);
    }

    /// <summary>Waits for the end.</summary>
    public async Task<NodeExit> ExitAsync()
    {
        await process.WaitForExitAsync().WaitAsync(Limit);
        return new NodeExit(process.ExitCode, Text(error));
    }

    /// <summary>Makes a person and waits until the chain has registered them.</summary>
    public async Task<Person> RegisterPersonAsync() => (await RegisterPeopleAsync(1))[0];

    /// <summary>Makes people and waits until the chain has registered them.</summary>
    public async Task<IReadOnlyList<Person>> RegisterPeopleAsync(int count)
    {
        var chainId = (await Client.GetStatusAsync()).ChainId;
        var people = Enumerable.Range(0, count).Select(_ => Person.Generate(chainId)).ToList();
        var registrations = people.ConvertAll(person => person.Sign(person.Registration()));
        await Task.WhenAll(registrations.Select(registration => Client.SubmitAsync(registration)));
        foreach (var registration in registrations)
            Assert.Equal(Vivim.Client.Person.Succeeded, (await Client.AwaitReceiptAsync(registration.IdOn(chainId))).Code);
        return people;
    }

    public async ValueTask DisposeAsync()
    {
        client?.Dispose();
        channel?.Dispose();
        if (!process.HasExited) await KillAsync();
        process.Dispose();
    }

    private static string Text(StringBuilder lines)
    {
        lock (lines) return lines.ToString();
    }

    private static void Keep(StringBuilder lines, string? line)
    {
        lock (lines)
        {
            if (line is not null) lines.Append(line).Append('\n');
        }
    }

    private void OnOutput(string? line)
    {
        Keep(output, line);
        if (line is null || GrpcLine().Match(line) is not { Success: true } grpc) return;
        var http = HttpLine().Match(Text(output));
        greeted.TrySetResult((Reachable(http.Groups["address"].Value), Reachable(grpc.Groups["address"].Value)));
    }

    /// <summary>A node that listens everywhere is reached on loopback.</summary>
    private static Uri Reachable(string address) => new(address.Replace("0.0.0.0", "127.0.0.1", StringComparison.Ordinal));

    [GeneratedRegex(
        @"^( +|\{.* )HTTP +(?<address>http://\S+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex HttpLine();

    [GeneratedRegex(
        @"^( +|\{.*is ready: .* )gRPC +(?<address>http://[^\s""]+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex GrpcLine();
}
