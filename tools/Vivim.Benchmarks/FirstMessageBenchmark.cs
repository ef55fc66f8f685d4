using System.Diagnostics;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>
/// Times a first direct message between operators that are not connected, from sending until the reader's device has it.
/// They are processes on loopback without listeners, so each message goes through their bootstrap peer's relay.
/// </summary>
internal sealed class FirstMessageBenchmark(WorkFolder folder) : IAsyncDisposable
{
    private const int Homes = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly List<LoggedProcess> processes = [];
    private readonly List<IDisposable> owned = [];

    /// <returns>The milliseconds for each pair.</returns>
    public static async Task<List<long>> Run()
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        await using var network = new FirstMessageBenchmark(folder);
        var hub = await network.Start("hub", "listen = \"/ip4/127.0.0.1/tcp/0\", relay.serve = true");
        var joining = $"bootstrap = \"{(await hub.Peers.ListAsync()).OwnAddresses[0]}\", discovery.degree = 1";
        List<Site> homes = [];
        for (var i = 0; i < Homes; i++) homes.Add(await network.Join($"home{i}", joining));

        List<long> times = [];
        for (var i = 0; i < Homes; i++) times.Add(await Measure(homes[i], homes[(i + 1) % Homes]));
        return times;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes) await process.KillAsync();
        owned.ForEach(one => one.Dispose());
    }

    private static async Task<long> Measure(Site sender, Site reader)
    {
        await Wait.UntilAsync(async () => (await reader.Peers.ListAsync()).OwnAddresses.Count > 0, Limit, "it reserves", default);
        var target = Multiaddr.Parse((await reader.Peers.ListAsync()).OwnAddresses[0]).Peer.GetValueOrDefault();
        await Wait.UntilAsync(
            async () => (await sender.Peers.ShowAsync(target)).Peer.Connections.Count == 0, Limit, "lookups' links end", default);

        var watch = Stopwatch.StartNew();
        var draft = new SocialMessage { Type = MessageType.Text, Content = new() { Text = "Dinner on Friday?" } };
        var sent = await sender.Device.SendAsync(Conversation.With(reader.Device.Person), draft, lifetime: null, default);
        using var timeout = new CancellationTokenSource(Limit);
        await foreach (var _ in reader.Device.WatchAsync(timeout.Token))
        {
            if (reader.Device.History.Find(sent.Id).Count > 0) break;
        }

        return watch.ElapsedMilliseconds;
    }

    private Task<Site> Join(string name, string peers)
    {
        Directory.CreateDirectory(folder.PathOf($"{name}/keys"));
        File.Copy(folder.PathOf("hub/genesis"), folder.PathOf($"{name}/genesis"));
        Own(SigningKey.Generate()).WriteTo(folder.PathOf($"{name}/keys/operator.key"));
        return Start(name, peers);
    }

    private async Task<Site> Start(string name, string peers)
    {
        var settings = folder.PathOf($"{name}.conf");
        var port = FreePort.Next();
        await File.WriteAllTextAsync(settings, $"vivim {{ grpc.port = {port}, http.port = {FreePort.Next()}, peers {{ {peers} }} }}");
        processes.Add(Own(LoggedProcess.Start(
            [.. BuiltProgram.Gateway(), "--data", folder.PathOf(name), "--config", settings], folder.PathOf($"{name}.log"))));
        await Wait.UntilAsync(() => Task.FromResult(File.Exists(folder.PathOf($"{name}/address"))), Limit, "it serves", default);

        var client = Own(VivimClient.Connect(new Uri($"http://127.0.0.1:{port}"), patience: Limit));
        var device = Own(await ReceiptsBenchmark.Install(client, Own(SigningKey.Generate()), folder.PathOf($"{name}.db")));
        await device.SyncAsync(MailboxClaim.IfMissing, default);
        return new Site(client.OperatePeers(Own(SigningKey.ReadFrom(folder.PathOf($"{name}/keys/operator.key")))), device);
    }

    private T Own<T>(T resource)
        where T : IDisposable
    {
        owned.Add(resource);
        return resource;
    }

    private sealed record Site(PeerOperator Peers, MessageDevice Device);
}
