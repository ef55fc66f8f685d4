using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Faults.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Faults.Table;

/// <summary>100 parallel AI calls on a budget for about 60, while the node of the key's entity is killed. Then a revocation.</summary>
internal static class BudgetFault
{
    /// <summary>Calls of a dead node are soon in doubt.</summary>
    public const string Settings = "ai { timeout = 20s, rounds = 1 }";

    private const string Secret = "sk-fault", Name = "capped";
    private const long CapMicros = 10_000;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly string Prompt = string.Join(' ', Enumerable.Repeat("word", 950));

    public static async Task SurviveAsync(FaultRun run)
    {
        await using var fake = await FakeProvider.StartAsync(run.HostAddress);
        using var key = run.Cluster.OperatorKey();
        var (victim, secret) = await PrepareAsync(run, fake, key);
        var survivors = run.Cluster.Nodes.Where(node => node != victim).ToList();
        var (keys, account, gate) = (survivors[0].Client.OperateApiKeys(key), fake[Secret], new TaskCompletionSource());

        account.Gate = gate.Task;
        var first = CallAsync(run.Cluster.Nodes, secret, 100);
        await Wait.UntilAsync(() => Task.FromResult(account.Requests >= 40), Limit, "40 calls are with the provider", run.Cancellation);
        run.Say($"kill -9 of {victim.Name}, which has the key's entity");
        await victim.KillForGoodAsync();
        gate.SetResult();
        var answered = await first;
        await Wait.UntilAsync(async () => (await LogAsync(keys)).All(call => call.Phase != V1.AiCallPhase.Started), Limit,
            "no call is under way", run.Cancellation);
        for (var more = 1; more > 0; answered += more) more = await CallAsync(survivors, secret, 100);

        victim.Start();
        await run.Cluster.ReadyAsync(run.Cancellation);
        run.Note(await JudgeAsync(run, await LogAsync(keys), account, answered));
        await keys.RevokeApiKeyAsync(new() { Name = "app", Reason = "stolen" }, run.Cancellation);
        var replies = await Task.WhenAll(run.Cluster.Nodes.Select(node => OpenAiCaller.ChatAsync(HttpOf(node), secret)));
        Require(replies.All(reply => reply.Error == "api_key_revoked"),
            $"after the revocation: {string.Join(", ", replies.Select(reply => reply.Error))}");
        run.Note("the first call after a revocation is refused on every node");
    }

    private static Uri HttpOf(ClusterNode node) => new($"http://{node.Address.Host}:{node.Address.HttpPort}");

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new FaultsException(otherwise);
    }

    /// <summary>The provider key is the region's only entity at first, so the region's statistics name its node.</summary>
    private static async Task<(ClusterNode Home, string Secret)> PrepareAsync(FaultRun run, FakeProvider fake, Protocol.Keys.SigningKey key)
    {
        var keys = run.Cluster[1].Client.OperateApiKeys(key);
        var capped = new V1.ApiKey { Name = Name, Provider = "openai", Address = fake.AddressOf("openai"), AllowsPrivateAddress = true };
        capped.Allowances.Add(new V1.Allowance { Meter = V1.ApiKeyMeter.MicrosInTotal, Limit = CapMicros });
        await keys.CreateApiKeyAsync(new() { Key = capped, Secret = Secret }, run.Cancellation);
        var stats = await run.Cluster[1].Client.Operate(key).GetRegionStatsAsync("keys", run.Cancellation);
        var home = run.Cluster.Nodes.Single(node => node.Name == stats.Nodes.Single(one => one.Shards.Count > 0).Node);
        return (home, (await keys.CreateApiKeyAsync(new() { Key = new() { Name = "app" } }, run.Cancellation)).Secret);
    }

    /// <returns>How many calls were answered.</returns>
    private static async Task<int> CallAsync(IReadOnlyList<ClusterNode> nodes, string secret, int count) =>
        (await Task.WhenAll(Enumerable.Range(0, count).Select(async i =>
        {
            try
            {
                return (await OpenAiCaller.ChatAsync(HttpOf(nodes[i % nodes.Count]), secret, content: Prompt)).Status == 200;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }))).Count(isAnswered => isAnswered);

    private static async Task<IReadOnlyList<V1.AiCall>> LogAsync(ApiKeyOperator keys) =>
        (await keys.ListAiCallsAsync(new() { Filter = new() { Key = Name }, PageSize = 1_000 })).Calls;

    private static async Task<string> JudgeAsync(FaultRun run, IReadOnlyList<V1.AiCall> log, FakeProvider.Account account, int answered)
    {
        var (doubted, spent) = (log.Where(call => call.Phase == V1.AiCallPhase.InDoubt).ToList(), log.Sum(call => call.CostMicros));
        var (held, begun) = (doubted.Sum(call => call.ReservedMicros), log.Count(call => call.Phase != V1.AiCallPhase.Failed));
        var summary =
            $"{account.Requests} calls reached the provider, {answered} were answered, {begun} are in the log, {doubted.Count} in doubt; "
            + $"cap {CapMicros} micros, spent {spent}, held {held}, billed {account.BillMicros}";
        Require(spent + held <= CapMicros && spent <= account.BillMicros && account.BillMicros <= spent + held, summary);
        Require(begun >= account.Requests && doubted.Count > 0, summary);
        var listed = await run.Cluster.RunCliAsync(["keys", "report", "--in-doubt", "--limit", "1000", "--json"], run.Cancellation);
        Require(doubted.TrueForAll(call => listed.Contains(call.Id, StringComparison.Ordinal)), "the report lacks a call in doubt");
        return summary;
    }
}
