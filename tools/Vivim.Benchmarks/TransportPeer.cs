using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Loops;
using Vivim.Faults.Peers;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Scores;

namespace Vivim.Benchmarks;

/// <summary>Our transport behind the commands that the benchmark also gives to Vivim.Tests/scripts/interop/libp2p.mjs.</summary>
internal sealed class TransportPeer : IAsyncDisposable
{
    private const string Echo = "/echo/1.0.0";

    /// <summary>The benchmark measures the code and not the limits. All its peers share one address.</summary>
    private static readonly ConnectionLimits Lifted = new()
    {
        HighWater = 10_000,
        MaxPerAddress = 10_000,
        ProtectedBytesPerSecond = 64L << 30,
        HandshakeLimit = TimeSpan.FromMinutes(1),
    };

    private readonly SigningKey key = SigningKey.Generate();
    private readonly LoopRuntime loops;
    private readonly PeerBook book = new(TimeProvider.System);

    public TransportPeer(TransportSettings? settings = null)
    {
        var transports = (settings ?? new()).CreateTransports(onion: null, TimeProvider.System, NullLogger.Instance);
        Transport = new MultiTransport(key, transports, Lifted, book, TimeProvider.System, NullLogger.Instance);
        loops = BareRuntime.Start([.. Transport.Upkeep, .. Transport.RoutingLoops]);
    }

    public MultiTransport Transport { get; }

    private IConnection Connection => Transport.Connections[^1];

    /// <summary>Answers one command after the other, until standard input ends.</summary>
    public static async Task Serve()
    {
        await using var peer = new TransportPeer();
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var asked = JsonElement.Parse(line);
            var result = await Task.Run(() => peer.Answer($"{asked.GetProperty("command")}", asked.GetProperty("arguments")));
            Console.WriteLine(JsonSerializer.Serialize(new { id = asked.GetProperty("id"), result }));
        }
    }

    public static async Task<double> MedianPing(IConnection connection, int count)
    {
        await using var stream = await connection.OpenStream(Ping.ProtocolId, default);
        var times = new List<TimeSpan>();
        while (times.Count < count) times.Add(await Ping.Measure(stream, TimeProvider.System, default));
        return times.Order().ElementAt(count / 2).TotalMilliseconds;
    }

    public Task<IConnection> Dial(Multiaddr address) => Transport.Connect(address.Peer!.Value, [address], default);

    public async Task<string> Start(string listen)
    {
        // Events wait for their first handler, and would keep ended connections in memory.
        Transport.OnConnection(_ => Task.CompletedTask);
        Transport.OnDisconnection(_ => Task.CompletedTask);
        Transport.Handle(Echo, 4, (stream, cancellation) => stream.CopyToAsync(stream, 64 << 10, cancellation));
        Transport.Handle(Perf.ProtocolId, 4, Perf.Answer);
        await Transport.Listen([Multiaddr.Parse(listen)], []);
        return $"{Transport.Addresses[0].WithPeer(Transport.Self)}";
    }

    public bool Protect(Multiaddr address)
    {
        book.SetWanted(address.Peer!.Value, isWanted: true);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await loops.DisposeAsync();
        await Transport.DisposeAsync();
        key.Dispose();
    }

    private static async Task<double> MillisecondsOf(Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        await work();
        return clock.Elapsed.TotalMilliseconds;
    }

    /// <returns>The bytes that are still in use.</returns>
    private static long Collect()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    private async Task<object> Answer(string command, JsonElement given)
    {
        return command switch
        {
            "start" => await Start($"{given.GetProperty("listen")}"),
            "protect" => Protect(Address()),
            "connections" => Transport.Connections.Count,
            "collect" => Collect(),
            "dial" => await MillisecondsOf(() => Dial(Address())),
            "hangUp" => await MillisecondsOf(() => Connection.Close("the measurement is over")),
            "ping" => await MedianPing(Connection, (int)Number("count")),
            "firstByte" => await MillisecondsOf(async () => await MedianPing(await Dial(Address()), count: 1)),
            "echo" => await TimeStream(Echo, stream => EchoCheck.Run(stream, stream.CloseWrite, (long)Number("bytes"))),
            "perf" => await TimeStream(Perf.ProtocolId, stream => Perf.Run(stream, Number("upload"), Number("download"), default)),
            _ => throw new InvalidDataException($"{command} is no command"),
        };

        Multiaddr Address() => Multiaddr.Parse($"{given.GetProperty("address")}");

        ulong Number(string name) => given.GetProperty(name).GetUInt64();
    }

    private Task<double> TimeStream(string protocol, Func<PeerStream, Task> work) => MillisecondsOf(async () =>
    {
        await using var stream = await Connection.OpenStream(protocol, default);
        await work(stream);
    });
}
