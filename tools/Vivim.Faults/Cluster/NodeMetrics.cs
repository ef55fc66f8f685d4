using System.Globalization;

namespace Vivim.Faults.Cluster;

/// <summary>What some nodes served at /metrics at one moment, added up over the nodes.</summary>
internal sealed class NodeMetrics(IReadOnlyList<string> lines)
{
    /// <summary>Envelopes that the peer routers could not pass on, by reason.</summary>
    public IReadOnlyDictionary<string, double> DroppedEnvelopes => Samples("vivim_envelopes_dropped_total")
        .GroupBy(sample => sample.Line.Split("reason=\"")[1].Split('"')[0], sample => sample.Value)
        .ToDictionary(reason => reason.Key, reason => reason.Sum());

    public double ConnectedPeers => Sum("vivim_peers_connected");

    public double BannedPeers => Sum("vivim_peers_banned");

    public double BytesSentToPeers => Sum("vivim_peers_sent_bytes_total");

    /// <exception cref="Processes.FaultsException">A node does not answer.</exception>
    public static async Task<NodeMetrics> ReadAsync(IEnumerable<ClusterNode> nodes, CancellationToken cancellationToken) =>
        new([.. (await Task.WhenAll(nodes.Select(node => node.ScrapeAsync(cancellationToken)))).SelectMany(text => text.Split('\n'))]);

    private double Sum(string name) => Samples(name).Sum(sample => sample.Value);

    private IEnumerable<(string Line, double Value)> Samples(string name) =>
        from line in lines
        where line.Split('{', ' ')[0] == name
        let afterLabels = line[Math.Max(name.Length, line.LastIndexOf('}') + 1)..]
        select (line, double.Parse(afterLabels.Trim().Split(' ')[0], CultureInfo.InvariantCulture));
}
