using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.RegularExpressions;
using Vivim.Gateway.Limits;
using Vivim.Gateway.StatusPage;

namespace Vivim.Tests.Gateway.StatusPage;

/// <summary>The page at /status of a real node: what it shows, and what it must not.</summary>
[SystemTest(SystemPart.Web)]
public sealed partial class StatusPageTests(AdministeredNode fixture) : IClassFixture<AdministeredNode>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task The_page_is_whole_in_itself_and_its_policy_allows_no_inline_code()
    {
        using var http = new HttpClient { BaseAddress = fixture.Node.Http };
        using var answer = await http.GetAsync(new Uri("/status", UriKind.Relative));
        Assert.Equal((HttpStatusCode.OK, "text/html"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        var policy = answer.Headers.GetValues("Content-Security-Policy").Single();
        Assert.Contains("default-src 'none'", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
        var page = await answer.Content.ReadAsStringAsync();
        Assert.DoesNotMatch(@"<style|<script>| style=| on\w+=|//", page);
        var parts = Reference().Matches(page).Select(match => match.Groups["path"].Value)
            .Where(path => path.StartsWith('/') && Path.HasExtension(path)).ToList();
        Assert.Equal(["/status.css", "/status.js"], parts);
        foreach (var part in parts)
        {
            var content = await http.GetStringAsync(new Uri(part, UriKind.Relative));
            Assert.DoesNotMatch("https?://|@import|eval|innerHTML", content);
        }
    }

    [Fact]
    public async Task It_is_sent_public_facts_and_nothing_that_only_operators_may_see()
    {
        // A node on which nothing has gone wrong has little to tell.
        Assert.Equal(0, (await fixture.RunAsync("workers", "restart", "pool-3", "--key", fixture.OwnKeyFile)).ExitCode);
        var text = "";
        var status = new List<JsonElement>();
        var kinds = new HashSet<string?>();
        using var stop = new CancellationTokenSource(Patience);
        await foreach (var item in Read(stop.Token))
        {
            text += item.Data;
            var value = JsonElement.Parse(item.Data);
            if (item.EventType == "status")
            {
                Assert.Equal(["chainId", "content", "feedLag", "height", "nodes", "validators", "version"], Names(value));
                Assert.Equal(["isSelf", "name", "status", "unreachable"], Names(value.GetProperty("nodes")[0]));
                Assert.All(value.GetProperty("validators").EnumerateArray(), validator =>
                    Assert.Equal(["did", "isJailed", "isNextProposer", "power"], Names(validator)));
                status.Add(value);
            }
            else
            {
                Assert.Equal(("supervision", "atMs,change,kind,node,region"), (item.EventType, string.Join(',', Names(value))));
                kinds.Add(value.GetProperty("kind").GetString());
            }

            if (status.Count >= 3 && kinds.Contains("worker-changed")) break;
        }

        Assert.Superset(new HashSet<string?>(["member-up", "worker-changed"]), kinds);
        Assert.DoesNotContain("started", kinds);
        Assert.Equal(
            (fixture.ChainId, 1, 2),
            (status[0].GetProperty("chainId").GetString(), status[0].GetProperty("nodes").GetArrayLength(),
                status[0].GetProperty("validators").GetArrayLength()));
        Assert.Equal(
            ("this node", "up", false),
            (status[0].GetProperty("nodes")[0].GetProperty("name").GetString(),
                status[0].GetProperty("nodes")[0].GetProperty("status").GetString(),
                status[0].GetProperty("nodes")[0].GetProperty("unreachable").GetBoolean()));
        Assert.DoesNotMatch(@"akka|127\.0\.0\.1|/user|/system|Exception", text);
    }

    [Fact]
    public async Task More_viewers_than_allowed_are_refused_and_a_place_is_free_again_when_one_goes()
    {
        using var http = new HttpClient { BaseAddress = fixture.Node.Http, Timeout = Patience };
        var open = new List<HttpResponseMessage>();
        try
        {
            await Eventually.Async(async () =>
            {
                var answer = await Open();
                open.Add(answer);
                return answer.StatusCode == HttpStatusCode.ServiceUnavailable;
            });
            // Another test's viewer may not have gone quite yet.
            Assert.InRange(open.Count, 8, (StatusViewers.Max / 2) + 1);
            Assert.Contains("pages are open already", await open[^1].Content.ReadAsStringAsync(), StringComparison.Ordinal);
            open[0].Dispose();
            await Eventually.Async(async () =>
            {
                var answer = await Open();
                open.Add(answer);
                return answer.StatusCode == HttpStatusCode.OK;
            });
        }
        finally
        {
            foreach (var answer in open) answer.Dispose();
        }

        Task<HttpResponseMessage> Open() =>
            http.GetAsync(new Uri("/events/status", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
    }

    [Fact]
    public void No_address_takes_all_places_for_viewers()
    {
        var viewers = new StatusViewers();
        var (greedy, other) = (CallerAddress.Of(IPAddress.Parse("192.0.2.1")), CallerAddress.Of(IPAddress.Parse("192.0.2.2")));
        var taken = 0;
        while (viewers.TryOpen(greedy)) taken++;
        Assert.InRange(taken, 4, StatusViewers.Max / 4);
        Assert.True(viewers.TryOpen(other));
        var own = 0;
        while (viewers.TryOpen(CallerAddress.OwnMachine)) own++;
        Assert.InRange(own, 8, StatusViewers.Max / 2);
        viewers.Close(greedy);
        Assert.True(viewers.TryOpen(CallerAddress.OwnMachine));
    }

    private static string[] Names(JsonElement value) =>
        [.. value.EnumerateObject().Select(property => property.Name).Order(StringComparer.Ordinal)];

    private async IAsyncEnumerable<SseItem<string>> Read(
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        using var http = new HttpClient { BaseAddress = fixture.Node.Http };
        // The viewers of another test may not have gone quite yet.
        using var answer = await Eventually.ValueAsync(
            async () =>
            {
                var attempt = await http.GetAsync(
                    new Uri("/events/status", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, cancellation);
                if (attempt.StatusCode == HttpStatusCode.ServiceUnavailable) attempt.Dispose();
                return attempt;
            },
            attempt => attempt.StatusCode != HttpStatusCode.ServiceUnavailable,
            _ => "the status stream has no room for another viewer");
        Assert.Equal((HttpStatusCode.OK, "text/event-stream"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        await using var body = await answer.Content.ReadAsStreamAsync(cancellation);
        await foreach (var item in SseParser.Create(body).EnumerateAsync(cancellation)) yield return item;
    }

    [GeneratedRegex("(href|src)=\"(?<path>[^\"]*)\"", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex Reference();
}
