using Vivim.Faults.Processes;
using Vivim.Faults.Providers;

namespace Vivim.Faults.Table;

/// <summary>100 parallel AI calls on a budget for about 60, while the node of the key's entity is killed. Then a revocation.</summary>
internal static class BudgetFault
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <param name="busyLoopsPerCore">How many other processes compete for each core, until the node has rejoined.</param>
    public static async Task SurviveAsync(FaultRun run, int busyLoopsPerCore)
    {
        await using var fake = await FakeProvider.StartAsync(run.HostAddress);
        var capped = new CappedKey(run, fake);
        var victim = await capped.CreateAsync();
        var gate = new TaskCompletionSource();
        capped.Account.Gate = gate.Task;

        // Only a call that the victim itself has begun ends in doubt.
        var doomed = capped.CallAsync(victim);
        await Wait.UntilAsync(() => Task.FromResult(capped.Account.Requests > 0), Limit, "a call is with the provider", run.Cancellation);
        var first = capped.CallAsync(run.Cluster.Nodes, 100);
        await Wait.UntilAsync(
            () => Task.FromResult(capped.Account.Requests >= 40), Limit, "40 calls are with the provider", run.Cancellation);
        await using (new BusyLoops(busyLoopsPerCore * Environment.ProcessorCount, run.Folder))
        {
            run.Say($"kill -9 of {victim.Name}, which has the key's entity");
            await victim.KillForGoodAsync();
            gate.SetResult();
            await Task.WhenAll(first, doomed);
            await capped.ExhaustAsync([.. run.Cluster.Nodes.Except([victim])]);
            run.Say($"{victim.Name} starts again");
            victim.Start();
            await run.Cluster.ReadyAsync(run.Cancellation);
        }

        Require(run.Cluster.Nodes.All(node => node.Restarts == 0), "a node has ended by itself");
        var doubted = await capped.VerifyAsync();
        Require(doubted.Count > 0, "no call is in doubt");
        var listed = await run.Cluster.RunCliAsync(["keys", "report", "--in-doubt", "--limit", "1000", "--json"], run.Cancellation);
        Require(doubted.TrueForAll(call => listed.Contains(call.Id, StringComparison.Ordinal)), "the report lacks a call in doubt");
        await RevokeAsync(run, capped.Secret);
    }

    private static async Task RevokeAsync(FaultRun run, string secret)
    {
        using var key = run.Cluster.OperatorKey();
        await run.Cluster[1].Client.OperateApiKeys(key).RevokeApiKeyAsync(new() { Name = "app", Reason = "stolen" }, run.Cancellation);
        var replies = await Task.WhenAll(run.Cluster.Nodes.Select(node => OpenAiCaller.ChatAsync(node.Address.Ready, secret)));
        Require(replies.All(reply => reply.Error == "api_key_revoked"),
            $"after the revocation: {string.Join(", ", replies.Select(reply => reply.Error))}");
        run.Note("the first call after a revocation is refused on every node");
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new FaultsException(otherwise);
    }
}
