using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Faults.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Faults.Table;

/// <summary>A provider key with a budget for about 60 calls, and the checks that the budget has held.</summary>
internal sealed class CappedKey(FaultRun run, FakeProvider provider)
{
    /// <summary>Interrupted calls are soon in doubt.</summary>
    public const string Settings = "ai { timeout = 20s, rounds = 1 }";

    private const string ProviderSecret = "sk-fault";
    private const string Name = "capped";
    private const long CapMicros = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string Prompt = string.Join(' ', Enumerable.Repeat("word", 950));

    private int answered;

    /// <summary>What the provider has seen.</summary>
    public FakeProvider.Account Account => provider[ProviderSecret];

    /// <summary>The secret of the virtual key <c>app</c>, with which the calls are made.</summary>
    public string Secret { get; private set; } = "";

    /// <summary>Creates both keys.</summary>
    /// <returns>The node with the provider key's entity, which is the region's only one at first.</returns>
    public async Task<ClusterNode> CreateAsync()
    {
        using var key = run.Cluster.OperatorKey();
        var keys = run.Cluster[1].Client.OperateApiKeys(key);
        var capped = new V1.ApiKey
        {
            Name = Name,
            Provider = "openai",
            Address = provider.AddressOf("openai"),
            AllowsPrivateAddress = true,
            Allowances = { new V1.Allowance { Meter = V1.ApiKeyMeter.MicrosInTotal, Limit = CapMicros } },
        };
        await keys.CreateApiKeyAsync(new() { Key = capped, Secret = ProviderSecret }, run.Cancellation);
        var stats = await run.Cluster[1].Client.Operate(key).GetRegionStatsAsync("keys", run.Cancellation);
        Secret = (await keys.CreateApiKeyAsync(new() { Key = new() { Name = "app" } }, run.Cancellation)).Secret;
        return run.Cluster.Nodes.Single(node => node.Name == stats.Nodes.Single(one => one.Shards.Count > 0).Node);
    }

    /// <summary>Makes one call, and returns its HTTP status, or 0 if the node is gone.</summary>
    public async Task<int> CallAsync(ClusterNode node)
    {
        try
        {
            var reply = await OpenAiCaller.ChatAsync(node.Address.Ready, Secret, content: Prompt);
            if (reply.Status == 200) Interlocked.Increment(ref answered);
            return reply.Status;
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }

    /// <summary>Makes parallel calls, and returns how many were answered.</summary>
    public async Task<int> CallAsync(IReadOnlyList<ClusterNode> nodes, int count) =>
        (await Task.WhenAll(Enumerable.Range(0, count).Select(i => CallAsync(nodes[i % nodes.Count]))))
        .Count(status => status == 200);

    /// <summary>Waits until no call is under way, and then calls until the budget refuses.</summary>
    public async Task ExhaustAsync(IReadOnlyList<ClusterNode> nodes)
    {
        await Wait.UntilAsync(
            async () => (await ListCallsAsync(nodes[0])).All(call => call.Phase != V1.AiCallPhase.Started),
            Timeout,
            "no call is under way",
            run.Cancellation);
        await Wait.UntilAsync(async () => await CallAsync(nodes, 100) == 0, Timeout, "the budget is spent", run.Cancellation);
    }

    /// <summary>Compares the cap, the log and the provider's bill.</summary>
    /// <returns>The calls in doubt.</returns>
    public async Task<List<V1.AiCall>> VerifyAsync()
    {
        var log = await ListCallsAsync(run.Cluster[1]);
        var doubted = log.Where(call => call.Phase == V1.AiCallPhase.InDoubt).ToList();
        var spent = log.Sum(call => call.CostMicros);
        var held = log.Where(call => call.Phase is V1.AiCallPhase.InDoubt or V1.AiCallPhase.Started)
            .Sum(call => call.ReservedMicros);
        var begun = log.Count(call => call.Phase != V1.AiCallPhase.Failed);
        var billed = Account.BillMicros;
        var summary = $"{Account.Requests} calls reached the provider, {answered} were answered, {begun} are in the log, "
            + $"{doubted.Count} in doubt; cap {CapMicros} micros, spent {spent}, held {held}, billed {billed}";
        if (spent + held > CapMicros || spent > billed || billed > spent + held || begun < Account.Requests)
        {
            throw new FaultsException(summary);
        }

        run.Note(summary);
        return doubted;
    }

    private async Task<IReadOnlyList<V1.AiCall>> ListCallsAsync(ClusterNode node)
    {
        using var key = run.Cluster.OperatorKey();
        var keys = node.Client.OperateApiKeys(key);
        return (await keys.ListAiCallsAsync(new() { Filter = new() { Key = Name }, PageSize = 1_000 })).Calls;
    }
}
