using System.Net;
using System.Text.Json;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Gateway.Web;

/// <summary>What messengers, feed readers and crawlers get.</summary>
[SystemTest(SystemPart.Web)]
[Collection(nameof(PublicNode))]
public sealed class SharedLinkTests(PublicNode node)
{
    private const string Markup = "\"><script>alert('é')</script> ]]> &amp; </head> 🙂";

    /// <summary>Follows a profile's link to its feed, and that to a post, with parsers that are not ours.</summary>
    private const string Reader = """
        import feedparser, html.parser, json, sys, urllib.request
        public, local, did = sys.argv[1:]
        def get(url):
            assert url.startswith(public), url
            return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url.replace(public, local)).read()
        def read_head(url):
            tags, parser = [], html.parser.HTMLParser()
            parser.handle_starttag = lambda _, attributes: tags.append(dict(attributes))
            parser.feed(get(url).decode())
            return {tag.get("property") or tag.get("rel"): tag.get("content") or tag.get("href") for tag in tags}
        profile = read_head(f"{public}profile/{did}")
        atom = feedparser.parse(get(profile["alternate"]))
        [entry] = atom.entries
        post = read_head(entry.link)
        assert not atom.bozo and atom.version == "atom10" and entry.updated_parsed and entry.content[0].type == "text/plain"
        assert entry.enclosures[0].href == post["og:image"] and get(post["og:image"]).startswith(b"GIF")
        texts = [page[tag] for page in (profile, post) for tag in ("og:title", "og:description")]
        print(json.dumps([*texts, atom.feed.title, entry.title, entry.content[0].value]))
        """;

    private HttpClient Http => node.Gateway.Http;

    [Fact]
    public async Task Foreign_parsers_read_peoples_text_as_text()
    {
        Need.PythonModule("feedparser");
        using var key = SigningKey.Generate();
        var ann = await JoinAsync(key, $"{Markup}\n{Markup}");
        using var gif = new MemoryStream(Convert.FromBase64String("R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs="));
        await ann.PostAsync(new Draft($"{Markup}\uFFFF") { Attachments = [await ann.AttachAsync(gif, Markup)] });

        var output = await SystemProgram.RunAsync(
            ["/usr/bin/python3", "-c", Reader, $"{PublicNode.Url}/", $"{Http.BaseAddress}", $"{DidOf(key)}"]);

        Assert.Equal([.. Enumerable.Repeat(Markup, 6), $"{Markup}\n\n[{Markup}]"], JsonSerializer.Deserialize<string[]>(output)!);
    }

    [Fact]
    public async Task Nothing_labeled_or_deleted_shows()
    {
        using var key = SigningKey.Generate();
        var bob = await JoinAsync(key, "word-name");
        var labeler = node.Client.As(node.Labeler);
        Dictionary<string, Hash256> posts = [];
        foreach (var word in (string[])["kept", "illegal", "spoiler", "deleted"])
        {
            posts[word] = Hash256.FromHex((await bob.PostAsync(new Draft($"word-{word}"))).TransactionId);
        }

        var profile = $"/profile/{DidOf(key)}";
        string[] paths = [profile, $"{profile}/feed.atom", .. posts.Values.Select(id => $"/post/{id}")];
        await Task.WhenAll(bob.DeleteAsync(posts["deleted"]), labeler.LabelAsync(posts["illegal"], "illegal", "a test"));
        await labeler.LabelAsync(posts["spoiler"], "spoiler", "a test");

        var shown = await ReadAllAsync(paths);
        Assert.Equal(
            ["kept", "name"], posts.Keys.Append("name").Where(word => shown.Contains($"word-{word}", StringComparison.Ordinal)));
        await labeler.LabelAsync(DidOf(key).Identifier, "sensitive", "a test");
        Assert.DoesNotContain("word-", await ReadAllAsync(paths), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/robots.txt", "*/*", HttpStatusCode.OK, "Allow: /post/")]
    [InlineData("/no/such", "text/html", HttpStatusCode.NotFound, "Page not found")]
    [InlineData("/nothing", "*/*", HttpStatusCode.NotFound, "ROUTE_UNKNOWN")]
    [InlineData("/v1/nothing", "text/html", HttpStatusCode.NotFound, "ROUTE_UNKNOWN")]
    [InlineData("/post/nothing", "*/*", HttpStatusCode.OK, "/assets/")]
    [InlineData("/profile/nobody/feed.atom", "*/*", HttpStatusCode.BadRequest, "INVALID_ARGUMENT")]
    public async Task Other_paths_answer_in_the_callers_form(string path, string accept, HttpStatusCode status, string part)
    {
        using var answer = await PublicNode.SendAsync(Http, $"GET {path}", ("Accept", accept));

        Assert.Equal(status, answer.StatusCode);
        Assert.Contains(part, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static Did DidOf(SigningKey key) => Vivim.Client.Person.DidOf(key.PublicKey);

    private async Task<Vivim.Client.Person> JoinAsync(SigningKey key, string profile)
    {
        var person = node.Client.As(key);
        await person.RegisterAsync();
        await person.SetProfileAsync(new Draft(profile));
        return person;
    }

    private async Task<string> ReadAllAsync(string[] paths) => string.Concat(await Task.WhenAll(paths.Select(async path =>
    {
        using var answer = await PublicNode.SendAsync(Http, $"GET {path}");
        return await answer.Content.ReadAsStringAsync();
    })));
}
