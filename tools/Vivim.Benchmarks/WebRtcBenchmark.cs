using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Benchmarks;

/// <summary>What `-- transport webrtc` prints. A MB has a million bytes.</summary>
/// <param name="VivimMbPerSecond">An upload under Noise and yamux: the median of the rounds.</param>
/// <param name="AiortcMbPerSecond">An upload of bare messages.</param>
/// <param name="Ratio">Ours divided by aiortc's, within each round.</param>
/// <param name="IdleResidentMb">
/// What one idle association adds to a listener, with its thread and its libp2p connection.
/// </param>
/// <param name="IdleHeapMb">The managed part of that.</param>
/// <param name="IdleCpuPercent">Of one core, for all <paramref name="IdleAssociations"/>.</param>
internal sealed record WebRtcReport(
    double VivimMbPerSecond,
    double AiortcMbPerSecond,
    double Ratio,
    double DialMs,
    int IdleAssociations,
    double IdleResidentMb,
    double IdleHeapMb,
    double IdleCpuPercent);

/// <summary>Measures two processes of our data channels and two of aiortc on loopback, which take turns.</summary>
internal static class WebRtcBenchmark
{
    private const int Mb = 1_000_000;
    private const int OurRoundMb = 100;
    private const int AiortcRoundMb = 10;
    private const int Rounds = 5;
    private const int IdleAssociations = 150;
    private const string Listen = "/ip4/127.0.0.1/tcp/0/http/webrtc";

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    /// <returns>Null without aiortc.</returns>
    public static async Task<WebRtcReport?> Run()
    {
        if (!Directory.Exists("/usr/lib/python3/dist-packages/aiortc")) return null;
        var rounds = await MeasureRounds();
        var idle = await MeasureIdle();
        return new WebRtcReport(
            Median(round => round.Ours),
            Median(round => round.Aiortc),
            Median(round => round.Ours / round.Aiortc),
            Median(round => round.DialMs),
            IdleAssociations,
            Math.Round((idle.After.ResidentBytes - idle.Before.ResidentBytes) / IdleAssociations / Mb, 3),
            Math.Round((idle.After.HeapBytes - idle.Before.HeapBytes) / IdleAssociations / Mb, 3),
            Math.Round(100 * idle.CpuShare, 1));

        double Median(Func<Round, double> figure) => Math.Round(rounds.Select(figure).Order().ElementAt(Rounds / 2), 1);
    }

    private static PeerProcess StartAiortc() => new("/usr/bin/python3", "Vivim.Tests/scripts/interop/webrtc_aiortc.py");

    private static async Task<List<Round>> MeasureRounds()
    {
        using var dialer = TransportBenchmark.StartOurs();
        using var listener = TransportBenchmark.StartOurs();
        using var source = StartAiortc();
        using var sink = StartAiortc();
        var address = $"{await listener.Ask("start", new { listen = Listen })}";
        await listener.Ask("protect", new { address = $"{await dialer.Ask("start", new { listen = Listen })}" });
        await dialer.Ask("protect", new { address });
        var url = $"http://127.0.0.1:{await sink.Ask("sink", new { host = "127.0.0.1" })}/";

        var rounds = new List<Round>();
        while (rounds.Count <= Rounds)
        {
            var dialMs = (await dialer.Ask("dial", new { address })).GetDouble();
            var ourMs = (await dialer.Ask("perf", new { upload = OurRoundMb * Mb, download = 0 })).GetDouble();
            await dialer.Ask("hangUp");
            var aiortcMs = (await source.Ask("upload", new { url, bytes = AiortcRoundMb * Mb })).GetDouble();
            rounds.Add(new Round(OurRoundMb * 1_000 / ourMs, AiortcRoundMb * 1_000 / aiortcMs, dialMs));
        }

        // The first round only lets the compiler finish.
        return rounds[1..];
    }

    private static async Task<Idle> MeasureIdle()
    {
        using var listener = TransportBenchmark.StartOurs();
        var address = Multiaddr.Parse($"{await listener.Ask("start", new { listen = Listen })}");
        var crowd = new List<TransportPeer>();
        // The first ones load the code that serves a connection.
        var before = await Connect(count: 20);
        var after = await Connect(IdleAssociations);

        var cpu = listener.Process.TotalProcessorTime;
        await Task.Delay(IdleTime);
        listener.Process.Refresh();
        var share = (listener.Process.TotalProcessorTime - cpu) / IdleTime;
        await Task.WhenAll(crowd.Select(peer => peer.DisposeAsync().AsTask()));
        return new Idle(before, after, share);

        async Task<Footprint> Connect(int count)
        {
            for (var i = 0; i < count; i++)
            {
                crowd.Add(new TransportPeer());
                await TransportPeer.MedianPing(await crowd[^1].Dial(address), count: 1);
            }

            var heap = (await listener.Ask("collect")).GetDouble();
            listener.Process.Refresh();
            return new Footprint(listener.Process.WorkingSet64, heap);
        }
    }

    private sealed record Round(double Ours, double Aiortc, double DialMs);

    private sealed record Footprint(double ResidentBytes, double HeapBytes);

    private sealed record Idle(Footprint Before, Footprint After, double CpuShare);
}
