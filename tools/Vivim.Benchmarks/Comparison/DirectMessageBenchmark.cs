using Vivim.Devices;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>Sends end-to-end encrypted direct messages through the public library. Each account writes to the next.</summary>
internal static class DirectMessageBenchmark
{
    /// <summary>All accounts call from one address.</summary>
    private static readonly string[] Settings = ["vivim.limits.calls-per-second = 100000", "vivim.limits.bytes-per-second = 1073741824"];

    public static async Task<RateReport> Run()
    {
        await using var folder = await WorkFolder.CreateAsync();
        await using var node = await BenchmarkNode.Start(folder.Folder("node"), Settings);
        List<Account> accounts = [];
        try
        {
            while (accounts.Count < ComparedWork.Narrow)
            {
                var own = folder.PathOf($"account{accounts.Count}");
                accounts.Add(await Account.OpenAsync(new() { Node = node.Grpc, Folder = own, OnRecoveryCode = _ => Task.CompletedTask }));
            }

            var loop = new ClosedLoop([node.ProcessId], () => Task.CompletedTask);
            var report = await loop.Measure(accounts.Count, Send, countsSettling: false);
            await accounts[1].Messages.SyncAsync();
            return List(accounts[0], accounts[1]).SequenceEqual(List(accounts[1], accounts[0]))
                ? report
                : throw new FaultsException("a recipient has not read what was sent");
        }
        finally
        {
            accounts.ForEach(account => account.Dispose());
        }

        async Task Send(int writer, int turn)
        {
            var text = $"{turn} ".PadRight(200, 'x');
            var sent = await accounts[writer].Messages.SendAsync(accounts[(writer + 1) % accounts.Count].Did, text);
            if (sent.State != Protocol.V1.DeliveryState.Sent) throw new FaultsException($"a message is {sent.State}");
        }
    }

    private static IEnumerable<string> List(Account reader, Account other) =>
        reader.Messages.List($"{other.Did}").Select(message => message.Text);
}
