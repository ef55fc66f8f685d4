using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Prices;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.Prices;

public sealed class PriceFileTests : IDisposable
{
    private const string Row = """{"provider":"openai","model":"a","inputMicros":1,"output_micros":2}""";

    private readonly NodeFiles files = new();

    public void Dispose() => files.Dispose();

    [Theory]
    [InlineData("""{"provider":"openai","model":"b","inputMicros":1}""", "row 2 (openai/b) has no outputMicros")]
    [InlineData("""{"provider":"openai","model":"b","inputMicros":null,"outputMicros":1}""", "has no inputMicros")]
    [InlineData("""{"provider":"openai","model":"b","inputMicros":9,"input_micros":0,"outputMicros":1}""",
        "has inputMicros twice")]
    [InlineData("""{"provider":"openai","model":"b","inputMicros":9,"outputMicros":1,"outputMicros":0}""",
        "has outputMicros twice")]
    [InlineData("""{"provider":"opneai","model":"b","inputMicros":1,"outputMicros":1}""", "needs one of the providers")]
    [InlineData("""{"provider":"openai","inputMicros":1,"outputMicros":1}""", "has no model")]
    [InlineData(Row, "row 2 (openai/a) repeats")]
    [InlineData("null", "is no price table")]
    public void The_settings_check_refuses_a_row_with_a_missing_or_repeated_entry(string row, string cause)
    {
        File.WriteAllText(files.PathOf("prices.json"), $$"""{"version":"1","prices":[{{Row}},{{row}}]}""");

        var refusal = Assert.Throws<SettingsException>(() => TestSettings.Of(("ai.prices", files.PathOf("prices.json"))));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gpt-4o-mini-2024-07-18", "openai gpt-4o-mini-2024-07-18 150000")]
    [InlineData("anthropic/claude-haiku-4-5-20251001", "anthropic claude-haiku-4-5-20251001 1000000")]
    [InlineData("openai/gpt-4o", "openai gpt-4o 2500000")]
    [InlineData("openai/gpt-oss-20b", "oss openai/gpt-oss-20b 0")]
    [InlineData("local/openai/gpt-oss-20b", "oss openai/gpt-oss-20b 0")]
    [InlineData("openai/gpt-4o-2024-05-13", "MODEL_UNPRICED")]
    public void A_dated_name_has_its_models_price_and_a_name_may_have_a_slash(string model, string expected)
    {
        V1.ApiKey[] keys =
        [
            new() { Name = "openai", Provider = "openai", Permissions = new() },
            new() { Name = "anthropic", Provider = "anthropic", Permissions = new() },
            new() { Name = "oss", Provider = "local", Permissions = new() { Models = { "openai/gpt-oss-20b" } } },
        ];
        var router = new Router(keys.ToDictionary(key => key.Name), PriceFile.Read(""), 0);
        var found = "";

        var refusal = Record.Exception(() => found = string.Join(
            ", ", router.Routes(new(model, "", CallPurpose.Program), []).Select(
                route => $"{route.Key.Name} {route.Model} {route.Price.InputMicros}")));

        Assert.Equal(expected, (refusal as Vivim.Protocol.Errors.CallRefusedException)?.Reason.Name ?? found);
    }
}
