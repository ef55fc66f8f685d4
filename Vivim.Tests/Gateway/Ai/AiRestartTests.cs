using System.Text;
using Google.Protobuf;
using Vivim.Faults.Providers;
using Vivim.Tests.Gateway.Telemetry;

namespace Vivim.Tests.Gateway.Ai;

[SoakTest(SoakPart.Nodes)]
public sealed class AiRestartTests : IAsyncLifetime
{
    private OtlpReceiver traces = null!;
    private AiNode node = null!;

    private string MasterKey => Path.Combine(node.Files.Data, "keys", "master.key");

    public async ValueTask InitializeAsync()
    {
        traces = await OtlpReceiver.StartAsync();
        node = new() { Settings = $"log-level = DEBUG, telemetry {{ otlp.endpoint = \"{traces.Address}\", trace-one-in = 1 }}" };
        await node.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        await traces.DisposeAsync();
    }

    [Fact]
    public async Task A_first_day_leaks_no_secret_and_a_restored_database_brings_nothing_back()
    {
        const string secret = "sk-proj-0123456789abcdefghij";
        Assert.Contains("[embedded rule-based model] hello", await node.RunAsync("ai", "ask", "say hello"), StringComparison.Ordinal);
        Assert.Contains(
            "height: ", await node.RunAsync("ai", "ask", "use chain_status", "--tool", "chain_status"), StringComparison.Ordinal);
        await node.RunAsync(
            "keys", "add", "openai", "--from-file", PrivateFile.Write(node.Files.PathOf("secret"), secret), "--budget", "5usd/day",
            "--address", node.Fake.AddressOf("openai"), "--allow-private-address");
        Assert.Contains(FakeAnswer.Text, await node.RunAsync("ai", "ask", "say hello"), StringComparison.Ordinal);
        node.Fake[secret].Faults.Enqueue(ProviderFault.Status400);
        Assert.Contains("says the fake to …", await node.RunAsync("ai", "ask", "say hello"), StringComparison.Ordinal);
        var (app, note) = (await node.CreateAsync([]), await node.Ai.RememberAsync(new() { Text = "the cat is called Zanzibar" }));
        var rotated = await node.CreateAsync([]);
        await RotateMasterKeyAsync(app.Secret);
        await Eventually.Async(
            () => Task.FromResult(traces.Spans.Any(span => span.Name.Contains("completions", StringComparison.Ordinal))));
        await RequireNowhereAsync(secret, app.Secret);
        Assert.Matches(@"Max core file size +0 +0", await File.ReadAllTextAsync($"/proc/{node.Process.Id}/limits"));

        var (older, master) = (Directory.CreateDirectory(node.Files.PathOf("older")).FullName, await File.ReadAllTextAsync(MasterKey));
        await node.RestartAsync(() =>
        {
            CopyDatabase(node.Files.Data, older);
            File.WriteAllText(MasterKey, new string('0', 64));
        });
        Assert.Equal("master_key_unusable", (await node.ChatAsync(app.Secret)).Error);
        await File.WriteAllTextAsync(MasterKey, master);
        Assert.Null((await node.ChatAsync(app.Secret)).Error);
        Assert.Equal([note], (await node.Ai.RecallAsync(new() { Query = "Cat?" })).Notes);
        await node.Ai.ForgetAsync(new() { Id = note.Id });
        await RequireNowhereAsync("Zanzibar");
        await node.RunAsync("keys", "rotate", rotated.Name);
        await node.RunAsync("keys", "revoke", app.Name, "--reason", "stolen");

        await node.RestartAsync(() => CopyDatabase(older, node.Files.Data));
        await Eventually.Async(async () => (await node.ChatAsync(app.Secret)).Error == "api_key_revoked");
        Assert.Equal("API_KEY_LOCKED", await AiNode.ReasonAsync(node.Ai.AskAsync(new() { Question = "hello" })));
        await node.RunAsync("keys", "unlock", "openai");
        await node.RunAsync("keys", "unlock", rotated.Name);
        Assert.Equal("api_key_invalid", (await node.ChatAsync(rotated.Secret)).Error);
        await node.Ai.AskAsync(new() { Question = "hello" });
        Assert.Equal(node.Fake[secret].BillMicros, (await node.TotalAsync("openai")).CostMicros);
    }

    private static void CopyDatabase(string from, string to)
    {
        foreach (var file in Directory.GetFiles(to, "ai.db*")) File.Delete(file);
        foreach (var file in Directory.GetFiles(from, "ai.db*")) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    private async Task RotateMasterKeyAsync(string virtualSecret)
    {
        var next = new string('7', 64);
        await File.WriteAllTextAsync(MasterKey, $"{next}\n{await File.ReadAllTextAsync(MasterKey)}");
        await node.Keys.ResealAsync(new());
        await File.WriteAllTextAsync(MasterKey, next);
        Assert.Null((await node.ChatAsync(virtualSecret)).Error);
    }

    /// <summary>Base64 depends on the offset at which a text begins, so all three offsets are tried.</summary>
    private async Task RequireNowhereAsync(params string[] secrets)
    {
        var files = Directory.GetFiles(node.Files.Data, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) != "LOCK");
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(node.Process.Http, "metrics"));
        var exported = Encoding.Latin1.GetString([.. traces.Resources.SelectMany(spans => spans.ToByteArray())]);
        var everything =
            string.Concat(
                [.. files.Select(file => Encoding.Latin1.GetString(File.ReadAllBytes(file))), .. node.Process.Output, metrics, exported]);
        Assert.Contains("gpt-4o-mini", everything, StringComparison.Ordinal);
        foreach (var bytes in secrets.Select(Encoding.ASCII.GetBytes))
        {
            var forms = Enumerable.Range(0, 3).Select(skipped => Convert.ToBase64String(bytes, skipped, (bytes.Length - skipped) / 3 * 3));
            foreach (var form in forms.Append(Convert.ToHexString(bytes)).Append(Encoding.ASCII.GetString(bytes)))
                Assert.False(everything.Contains(form, StringComparison.OrdinalIgnoreCase), $"{form} is found");
        }
    }
}
