using System.Text.Json.Nodes;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Alerts;

/// <summary>A private Prometheus that scrapes some nodes and evaluates rules every second.</summary>
internal sealed class Prometheus : IAsyncDisposable
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(1);

    private readonly WorkFolder folder;
    private readonly LoggedProcess process;
    private readonly HttpClient http;

    private Prometheus(WorkFolder folder, int port)
    {
        this.folder = folder;
        http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        process = LoggedProcess.Start(
            [
                "prometheus", $"--config.file={folder.PathOf("prometheus.yml")}", $"--storage.tsdb.path={folder.PathOf("data")}",
                $"--web.listen-address=127.0.0.1:{port}",
            ],
            folder.PathOf("prometheus.log"));
    }

    /// <summary>Why there can be none here; null when there can.</summary>
    public static string? Missing { get; } = SystemProgram.Find("prometheus") is null || SystemProgram.Find("promtool") is null
        ? "Prometheus is not installed: no prometheus and promtool on the path (Debian: apt-get install prometheus)"
        : null;

    /// <summary>The text of monitoring/alerts.yml.</summary>
    public static string ShippedRules
    {
        get
        {
            using var reader = new StreamReader(typeof(Prometheus).Assembly.GetManifestResourceStream("alerts.yml")!);
            return reader.ReadToEnd();
        }
    }

    /// <summary>Returns when Prometheus has scraped every node.</summary>
    /// <param name="nodes">Their HTTP addresses.</param>
    /// <exception cref="FaultsException">It has not within a minute.</exception>
    public static async Task<Prometheus> StartAsync(IReadOnlyList<Uri> nodes, string rules, CancellationToken cancellationToken)
    {
        var work = await WorkFolder.CreateAsync();
        await File.WriteAllTextAsync(work.PathOf("alerts.yml"), rules, cancellationToken);
        // A scrape may not take longer than the interval, and a busy node needs a few seconds.
        var settings = $$"""
            global: { scrape_interval: 5s, evaluation_interval: 1s }
            rule_files: [alerts.yml]
            scrape_configs:
              - job_name: vivim
                static_configs:
                  - targets: ["{{string.Join("\", \"", nodes.Select(node => node.Authority))}}"]
            """;
        await File.WriteAllTextAsync(work.PathOf("prometheus.yml"), settings, cancellationToken);
        var prometheus = new Prometheus(work, FreePort.Next());
        try
        {
            await Wait.UntilAsync(
                () => prometheus.HasScrapedAsync(nodes.Count, cancellationToken), StartLimit, "Prometheus has scraped", cancellationToken);
            return prometheus;
        }
        catch
        {
            await prometheus.DisposeAsync();
            throw;
        }
    }

    /// <summary>The labels of each series that a PromQL expression gives now.</summary>
    /// <exception cref="FaultsException">Prometheus refuses the expression.</exception>
    public async Task<IReadOnlyList<IReadOnlyDictionary<string, string>>> QueryAsync(string query, CancellationToken cancellationToken)
    {
        using var answer = await http.GetAsync(
            new Uri($"api/v1/query?query={Uri.EscapeDataString(query)}", UriKind.Relative), cancellationToken);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken);
        if (!answer.IsSuccessStatusCode) throw new FaultsException($"Prometheus refuses {query}: {text}");
        return
        [
            .. JsonNode.Parse(text)!["data"]!["result"]!.AsArray()
                .Select(series => series!["metric"]!.AsObject().ToDictionary(label => label.Key, label => (string)label.Value!)),
        ];
    }

    /// <summary>The names of the alerts that fire, and of those whose condition holds, whether they fire yet or not.</summary>
    public async Task<(IReadOnlySet<string> Firing, IReadOnlySet<string> Active)> AlertsAsync(CancellationToken cancellationToken)
    {
        var alerts = await QueryAsync("ALERTS", cancellationToken);
        return (
            alerts.Where(alert => alert["alertstate"] == "firing").Select(alert => alert["alertname"]).ToHashSet(),
            alerts.Select(alert => alert["alertname"]).ToHashSet());
    }

    public async ValueTask DisposeAsync()
    {
        await process.KillAsync();
        process.Dispose();
        http.Dispose();
        await folder.DisposeAsync();
    }

    private async Task<bool> HasScrapedAsync(int nodes, CancellationToken cancellationToken)
    {
        if (process.HasExited) throw new FaultsException($"Prometheus has ended: {process.LastLines()}");
        try
        {
            using var ready = await http.GetAsync(new Uri("-/ready", UriKind.Relative), cancellationToken);
            return ready.IsSuccessStatusCode && (await QueryAsync("up == 1", cancellationToken)).Count == nodes;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
