using System.IO.Compression;
using System.Text.Json.Nodes;

namespace Vivim.Tests.Social.Replicas;

public sealed partial class SyncNodeTests
{
    [Fact]
    public async Task An_export_can_be_read_and_takes_messages_and_circles_to_a_recovered_key_at_another_operator()
    {
        var photo = Repository.PathOfFixture("media/tagged.jpg");
        await net.Register("olga");
        var paul = await net.Register("paul");
        await net.Run("follow paul --key olga");
        await net.Run($"post harbour --attach {photo} --alt boats --key olga");
        await net.Run("messages --key olga");
        await net.Run($"message olga confidential --attach {photo} --key paul");
        await net.Run("message olga fleeting --expires 1h --key paul");
        await net.Run("circle create choir --key olga");
        await net.Run("message circle:choir rehearsal --key olga");
        await net.Run("draft set plan unpublished --key olga");
        await net.Run("ai remember vegetarian --key olga");

        var plain = net.Folder.PathOf("olga-plain");
        var whole = net.Folder.PathOf("olga-whole");
        await net.Run($"account export {plain} --key olga");
        Assert.Empty((await net.Run($"account export {whole} --private --key olga"))["lacks"]!.AsArray());

        var post = Assert.Single(ReadJson(plain, "posts.json").AsArray())!;
        Assert.Equal("harbour", $"{post["text"]}");
        Assert.Equal($"media/{$"{post["time"]}"[..10]}-boats.jpg", $"{post["files"]![0]!["path"]}");
        Assert.Equal($"{paul}", $"{ReadJson(plain, "people.json")["following"]![0]!["did"]}");
        foreach (var secret in (string[])["confidential", "rehearsal", "unpublished", "vegetarian"])
        {
            Assert.Empty(FindFiles(plain, secret));
            Assert.Equal([".html", ".json"], FindFiles(whole, secret).Select(Path.GetExtension).Order());
        }

        Assert.Empty(FindFiles(whole, "fleeting"));
        var received = Assert.Single(Directory.GetFiles($"{whole}/messages", "*-tagged.jpg"));
        Assert.Equal(await File.ReadAllBytesAsync($"{plain}/{post["files"]![0]!["path"]}"), await File.ReadAllBytesAsync(received));

        // The new key has never called the old operator, so only the export has what it needs.
        var code = net.Folder.PathOf("olga.recovery");
        await ZipFile.CreateFromDirectoryAsync(plain, $"{plain}.zip");
        await RunOnceCaughtUp($"id recover olga --recovery {code}", "olgas-new-machine");
        var locked = await RunAsOlga($"account import {plain}.zip");
        Assert.Contains("--recovery", $"{Assert.Single(locked["lacks"]!.AsArray())}", StringComparison.Ordinal);
        var imported = await RunAsOlga($"account import {plain}.zip --recovery {code}");

        Assert.Empty(imported["lacks"]!.AsArray());
        Assert.Equal(2, (int)imported["messages"]!);
        Assert.Equal("unpublished", $"{(await RunAsOlga("draft show plan"))["text"]}");
        await RunAsOlga("circle move choir");
        await RunAsOlga("message circle:choir encore");
        Assert.Matches("(?s)(?=.*confidential)(?=.*rehearsal).*encore", $"{await RunAsOlga("messages")}");

        Task<JsonNode> RunAsOlga(string command) => net.Run($"{command} --key olga", node: 1, "olgas-new-machine");

        static JsonNode ReadJson(string folder, string name) => JsonNode.Parse(File.ReadAllText($"{folder}/{name}"))!;

        static IEnumerable<string> FindFiles(string folder, string text) =>
            Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
                .Where(path => File.ReadAllText(path).Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_import_goes_on_after_each_bad_file_and_lists_what_it_lacks()
    {
        await net.Register("ilse");
        await net.Register("ivan");
        await net.Run($"post harbour --attach {Repository.PathOfFixture("media/tagged.jpg")} --key ilse");
        await net.Run("draft set plan moving --key ilse");
        var export = net.Folder.PathOf("ilse");
        await net.Run($"account export {export} --key ilse");

        // The node has the post's files. No node has the others, and the chain lacks the added post.
        var manifest = JsonNode.Parse(await File.ReadAllTextAsync($"{export}/account.json"))!;
        var lost = $"{new SampleFile(100, seed: 1).Cid}";
        manifest["files"]!.AsArray().Add(new JsonObject { ["cid"] = lost, ["reason"] = "", ["isPublished"] = false });
        var formerAvatar = $"{new SampleFile(100, seed: 2).Cid}";
        manifest["files"]!.AsArray().Add(new JsonObject { ["cid"] = formerAvatar, ["reason"] = "profile", ["isPublished"] = false });
        manifest["posts"]!.AsArray().Add(new string('0', 64));
        await File.WriteAllTextAsync($"{export}/account.json", $"{manifest}");
        await File.WriteAllTextAsync($"{export}/files/{lost}", "damaged");
        File.Delete($"{export}/files/{manifest["files"]![0]!["cid"]}");
        await File.AppendAllTextAsync($"{export}/logs.bin", "damaged");

        var imported = await net.Run($"account import {export} --key ilse");
        Assert.Equal([lost], imported["missing"]!.AsArray().Select(cid => $"{cid}"));
        Assert.Equal(2, (int)imported["files"]!);
        Assert.Matches("(?s)logs.bin.*the post 0000", $"{imported["lacks"]}");

        await File.WriteAllTextAsync($"{export}/account.json", "{");
        Assert.Matches("(?s)account.json.*logs.bin", $"{(await net.Run($"account import {export} --key ilse"))["lacks"]}");
        Assert.Equal("EXPORT_INVALID", await net.Reason($"account import {export} --key ivan"));
        await File.AppendAllTextAsync($"{export}/history.bin", "damaged");
        Assert.Equal("EXPORT_INVALID", await net.Reason($"account import {export} --key ilse"));
    }
}
