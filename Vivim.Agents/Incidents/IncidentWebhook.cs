using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Incidents;

/// <summary>Posts the news of incidents to the operator's URL, in order and at least once.</summary>
internal sealed class IncidentWebhook(AgentStore store, Uri url) : IDisposable
{
    /// <summary>Older news is dropped, so that a new webhook does not get the whole past.</summary>
    private const long MaxAgeMs = TimeSpan.MillisecondsPerDay;

    /// <summary>A redirected POST would arrive as a GET, and count as delivered.</summary>
    private readonly HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = TimeSpan.FromSeconds(10),
    };

    /// <summary>Sends all that is due.</summary>
    /// <exception cref="IOException">The receiver has not taken one. The next call sends it again.</exception>
    public async Task SendNews(CancellationToken cancellation)
    {
        while (await store.Read(FindUnsent, cancellation) is { } unsent)
        {
            await Post(unsent.Incident, cancellation);
            await store.Write(tables => tables.Incidents.MarkSent(unsent));
        }
    }

    public void Dispose() => http.Dispose();

    private static UnsentIncident? FindUnsent(AgentTables tables) =>
        tables.Incidents.FindUnsent(tables.NowMs - MaxAgeMs) is { } unsent
            ? unsent with { Incident = IncidentBook.AddActs(tables, unsent.Incident) }
            : null;

    /// <summary>
    /// Chat services show this line. A summary may quote a peer, who could mention or link there, so the line names only
    /// the problem.
    /// </summary>
    private static string Announce(Incident incident) =>
        $"VIVIM incident {incident.Id} {(incident.ResolvedMs == 0 ? "is open" : "has ended")}: "
        + $"{incident.Problem.Split('/')[0]}. See: vivim agents incidents {incident.Id}";

    private async Task Post(Incident incident, CancellationToken cancellation)
    {
        var body = new JsonObject
        {
            ["text"] = Announce(incident),
            ["incident"] = JsonNode.Parse(JsonFormatter.Default.Format(incident)),
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, url)
        {
            Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json"),
        };
        try
        {
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            answer.EnsureSuccessStatusCode();
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellation.IsCancellationRequested)
        {
            throw new IOException($"the webhook at {url.Host} has not taken incident {incident.Id}: {e.Message}", e);
        }
    }
}
