using Vivim.Faults.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Ai;

[Collection(AiCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class ApiKeyTests(AiNode node)
{
    [Fact]
    public async Task A_hundred_parallel_calls_stay_within_the_budget()
    {
        var key = await node.AddAsync("anthropic");
        var app = await node.CreateAsync([key]);
        Assert.Contains("0.005 of 0.005 usd left", await node.RunAsync("keys", "budget", app.Name, "0.005usd"), StringComparison.Ordinal);
        node.AccountOf(key).Delay = TimeSpan.FromMilliseconds(200);

        var replies = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => node.ChatAsync(app.Secret, content: "a b c d e f g h i j")));
        while ((await node.ChatAsync(app.Secret)).Error is null) node.AccountOf(key).Delay = TimeSpan.Zero;

        Assert.Equal([null, "budget_exceeded"], replies.Select(reply => reply.Error).Distinct().Order());
        Assert.Equal(node.AccountOf(key).BillMicros, (await node.TotalAsync(app.Name)).CostMicros);
        Assert.InRange(node.AccountOf(key).BillMicros, 4_800, 5_000);
    }

    [Fact]
    public async Task A_rotated_secret_works_through_its_overlap_and_not_after_and_a_revoked_one_never()
    {
        var (name, first) = await node.CreateAsync([await node.AddAsync("openai")]);
        var second = (await node.Keys.RotateApiKeyAsync(new() { Name = name, OverlapMs = 600_000 })).Secret;
        Assert.Equal((null, null), ((await node.ChatAsync(first)).Error, (await node.ChatAsync(second)).Error));

        var third = (await node.Keys.RotateApiKeyAsync(new() { Name = name, OverlapMs = 300 })).Secret;
        await Task.Delay(400);
        Assert.Equal(("api_key_invalid", null), ((await node.ChatAsync(second)).Error, (await node.ChatAsync(third)).Error));

        await node.RunAsync("keys", "revoke", name, "--reason", "it was in a log");
        Assert.Contains("it was in a log", (await node.ChatAsync(third)).Body, StringComparison.Ordinal);
        Assert.Equal("API_KEY_REVOKED", await AiNode.ReasonAsync(node.Keys.RotateApiKeyAsync(new() { Name = name })));
    }

    [Fact]
    public async Task A_providers_former_secret_serves_while_the_new_one_is_refused()
    {
        var key = await node.AddAsync("openai");
        await node.Keys.RotateApiKeyAsync(new() { Name = key, Secret = "sk-not-active-yet", OverlapMs = 600_000 });
        node.Fake["sk-not-active-yet"].Faults.Enqueue(ProviderFault.Status401);

        Assert.Null((await node.ChatAsync((await node.CreateAsync([key])).Secret)).Error);
        Assert.Equal((1, 1), (node.Fake["sk-not-active-yet"].Requests, node.AccountOf(key).Requests));
    }

    [Fact]
    public async Task A_key_permits_only_what_it_names()
    {
        var (key, ofWorkers) =
            (await node.AddAsync("openai"), await node.AddAsync("openai", own => own.Permissions.WorkerTypes.Add("other")));
        const string withTool = """{"messages":[{"role":"user","content":"a"}],"tools":[{"type":"function","function":{"name":"rm"}}]}""";

        Assert.Null(await ErrorAsync(app => app.Permissions.Models.Add("gpt-4.1*"), "gpt-4.1-mini"));
        Assert.Equal("api_key_forbids", await ErrorAsync(app => app.Permissions.Models.Add("gpt-4.1*"), "gpt-4o"));
        Assert.Equal("api_key_forbids", await ErrorAsync(app => app.Permissions.Providers.Add("google"), "gpt-4o"));
        Assert.Equal("api_key_forbids", await ErrorAsync(app => app.ProviderKeys[0] = ofWorkers, "gpt-4o"));
        Assert.Equal("api_key_forbids",
            (await node.PostAsync((await node.CreateAsync([key], app => app.Permissions.Tools.Add("ls"))).Secret, withTool)).Error);
        Assert.Equal("api_key_revoked", await ErrorAsync(app => app.ExpiresAtMs = 1, "gpt-4o"));
        Assert.Equal("model_unpriced", await ErrorAsync(app => app.Permissions.AllowsUnpricedModels = true, "openai/gpt-9"));
        Assert.Equal("API_KEY_EXISTS", await AiNode.ReasonAsync(node.CreateAsync([key], app => app.Name = key)));
        Assert.Equal("API_KEY_UNKNOWN", await AiNode.ReasonAsync(node.CreateAsync(["nosuch"])));

        async Task<string?> ErrorAsync(Action<V1.ApiKey> change, string model) =>
            (await node.ChatAsync((await node.CreateAsync([key], change)).Secret, model)).Error;
    }

    [Theory]
    [InlineData("https://127.0.0.1/v1")]
    [InlineData("https://169.254.169.254/")]
    [InlineData("https://[::ffff:10.0.0.1]/")]
    [InlineData("https://[fd00::1]/")]
    [InlineData("http://example.com/")]
    public async Task A_private_address_needs_the_operators_consent(string address) => Assert.Equal(
        "PROVIDER_ADDRESS_FORBIDDEN",
        await AiNode.ReasonAsync(node.AddAsync("openai", key => (key.Address, key.AllowsPrivateAddress) = (address, false))));

    [Fact]
    public async Task An_operator_settles_a_call_in_doubt_on_both_keys()
    {
        var key = await node.AddAsync("anthropic");
        var app = await node.CreateAsync([key]);
        node.AccountOf(key).Faults.Enqueue(ProviderFault.Cut);
        var id = (await node.ChatAsync(app.Secret, stream: true)).Headers["vivim-call-id"];
        Assert.Contains(id, await node.RunAsync("keys", "report", key, "--in-doubt"), StringComparison.Ordinal);

        await node.RunAsync("keys", "settle", id, "0.00004usd");

        Assert.All(new[] { await node.TotalAsync(key), await node.TotalAsync(app.Name) }, total =>
            Assert.Equal((40, 0), (total.CostMicros, total.ReservedMicros)));
        foreach (var group in Enum.GetValues<V1.CostGroup>())
        {
            var report = await node.Keys.GetCostReportAsync(new() { Group = group });
            Assert.Equal(report.Total.CostMicros, report.Rows.Sum(row => row.CostMicros));
        }
    }
}
