using System.Text.Json.Nodes;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Faults.Providers;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Ai;

/// <summary>The AI tests share one node, each with keys of its own.</summary>
[CollectionDefinition(Name)]
public sealed class AiCollection : ICollectionFixture<AiNode>
{
    public const string Name = "ai";
}

/// <summary>A node in its own process, beside a fake provider. Its table also has prices for ollama and local.</summary>
public sealed class AiNode : IAsyncLifetime
{
    private int names;

    internal NodeFiles Files { get; } = new();

    internal FakeProvider Fake { get; private set; } = null!;

    internal NodeProcess Process { get; private set; } = null!;

    internal SigningKey OperatorKey { get; private set; } = null!;

    internal string Settings { get; init; } = "";

    internal ApiKeyOperator Keys => Process.Client.OperateApiKeys(OperatorKey);

    internal AiClient Ai => Process.Client.Ai(OperatorKey);

    private string KeyFile => Path.Combine(Files.Data, "keys", "operator.key");

    public async ValueTask InitializeAsync()
    {
        var table = JsonNode.Parse(await File.ReadAllTextAsync(Repository.PathOf("hocon", "prices.json")))!;
        foreach (var price in table["prices"]!.AsArray().Where(price => (string?)price!["model"] == "*"))
            (price!["inputMicros"], price["cachedMicros"], price["outputMicros"]) = (70_000, 10_000, 210_000);
        await File.WriteAllTextAsync(Files.PathOf("prices.json"), table.ToJsonString());
        Fake = await FakeProvider.StartAsync();
        await StartAsync();
        OperatorKey = SigningKey.ReadFrom(KeyFile);
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        await Fake.DisposeAsync();
        OperatorKey.Dispose();
        Files.Dispose();
    }

    internal static string SecretOf(string key) => $"sk-secret-of-{key}";

    internal static async Task<string> ReasonAsync(Task call) => (await Assert.ThrowsAsync<VivimException>(() => call)).Reason;

    /// <summary>Kills the node, changes its files, and starts it again.</summary>
    internal async Task RestartAsync(Action meanwhile)
    {
        await Process.KillAsync();
        await Process.DisposeAsync();
        meanwhile();
        await StartAsync();
    }

    /// <summary>Adds a provider key. Its address is its own, so that it shares no circuit breaker.</summary>
    internal async Task<string> AddAsync(string provider, Action<V1.ApiKey>? change = null)
    {
        var name = $"{provider}{Interlocked.Increment(ref names)}";
        var address = Fake.AddressOf(provider).Replace($"/{provider}", $"/{provider}/{name}", StringComparison.Ordinal);
        var key = new V1.ApiKey { Name = name, Provider = provider, Address = address, AllowsPrivateAddress = true, Permissions = new() };
        if (provider is "ollama" or "local") key.Permissions.Models.Add(provider == "local" ? "stalling" : "llama");
        change?.Invoke(key);
        await Keys.CreateApiKeyAsync(new() { Key = key, Secret = SecretOf(name) });
        return name;
    }

    /// <summary>Creates a virtual key.</summary>
    internal async Task<(string Name, string Secret)> CreateAsync(string[] on, Action<V1.ApiKey>? change = null)
    {
        var key = new V1.ApiKey { Name = $"app{Interlocked.Increment(ref names)}", ProviderKeys = { on }, Permissions = new() };
        change?.Invoke(key);
        return (key.Name, (await Keys.CreateApiKeyAsync(new() { Key = key })).Secret);
    }

    internal FakeProvider.Account AccountOf(string key) => Fake[SecretOf(key)];

    internal Task<OpenAiReply> ChatAsync(string secret, string model = "auto", bool stream = false, string content = "hello") =>
        OpenAiCaller.ChatAsync(Process.Http, secret, model, stream, content);

    internal Task<OpenAiReply> PostAsync(string secret, string body, string route = "chat/completions") =>
        OpenAiCaller.PostAsync(Process.Http, secret, route, new StringContent(body));

    /// <summary>A key's entries, newest first.</summary>
    internal async Task<IReadOnlyList<V1.AiCall>> LogAsync(string key) =>
        (await Keys.ListAiCallsAsync(new() { Filter = new() { Key = key }, PageSize = 1_000 })).Calls;

    internal async Task<V1.CostRow> TotalAsync(string key) => (await Keys.GetCostReportAsync(new() { Filter = new() { Key = key } })).Total;

    /// <summary>Runs the command line as the operator, and returns all that it prints.</summary>
    internal async Task<string> RunAsync(params string[] command)
    {
        using var output = new StringWriter();
        await new VivimCommand(new KeyStore(Files.PathOf("keys")), output, output)
            .RunAsync([.. command, "--key", KeyFile, "--node", Process.Grpc.OriginalString]);
        return output.ToString();
    }

    private async Task StartAsync() => Process = await NodeProcess.StartAsync(
        Files, $"ai {{ prices = \"{Files.PathOf("prices.json")}\", rounds = 2, stalled-after = 20s }}\n{Settings}");
}
