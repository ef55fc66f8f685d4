using System.CommandLine;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim keys report|settle|prices|optimize</c>: what AI calls cost.</summary>
internal static class CostCommands
{
    private static readonly Dictionary<string, V1.CostGroup> Groups =
        Enum.GetValues<V1.CostGroup>().Skip(1).ToDictionary(group => KebabCase.Of($"{group}"));

    public static Command Report(CommandRunner vivim)
    {
        var key = new Argument<string?>("NAME") { Description = "One key; by default all provider keys", Arity = ArgumentArity.ZeroOrOne };
        var by = new Option<string>("--by") { Description = "What to sum by", DefaultValueFactory = _ => "key" }.AcceptOnlyFromAmong(
            [.. Groups.Keys]);
        var (since, until) = (Day("--since", "The first day in UTC"), Day("--until", "The day in UTC before which the period ends"));
        var inDoubt = new Option<bool>("--in-doubt") { Description = "List only the calls whose cost is not known" };
        var limit = LimitOption.Of("Calls to list, the newest", usual: 10, most: 1_000);
        var command = new Command("report", "Sum the calls, and list the newest") { key, by, since, until, inDoubt, limit };
        return vivim.OperateKeys(command, async (keys, context, token) =>
        {
            var given = context.Arguments;
            var filter = new V1.AiCallFilter
            {
                Key = given.GetValue(key) ?? "",
                SinceMs = Ms(given.GetValue(since)),
                UntilMs = Ms(given.GetValue(until))
            };
            var report = await keys.GetCostReportAsync(new() { Filter = filter, Group = Groups[given.GetRequiredValue(by)] }, token);
            var listed = await keys.ListAiCallsAsync(
                new() { Filter = filter, OnlyInDoubt = given.GetValue(inDoubt), PageSize = (uint)given.GetValue(limit) }, token);
            context.Terminal.Show(new { report = AnswerOutput.JsonOf(report), calls = listed.Calls.Select(AnswerOutput.JsonOf) }, page =>
            {
                page.Table(
                    [given.GetRequiredValue(by), "calls", "in doubt", "input tokens", "cached", "output tokens", "cost", "reserved"],
                    report.Rows.Append(new(report.Total ?? new()) { Name = "total" }).Select(Row));
                page.Calls(listed.Calls);
            });
        });

        static Option<DateOnly?> Day(string name, string description) => new(name) { Description = description, HelpName = "YYYY-MM-DD" };

        static long Ms(DateOnly? day) =>
            day is { } first ? new DateTimeOffset(first, TimeOnly.MinValue, TimeSpan.Zero).ToUnixTimeMilliseconds() : 0;
    }

    public static Command Settle(CommandRunner vivim)
    {
        var call = new Argument<string>("CALL") { Description = "A call that 'vivim keys report --in-doubt' lists" };
        var cost = new Argument<long>(
            "COST")
        { Description = "What the provider's bill shows, such as 0.0012usd", CustomParser = AiAmounts.ReadMicros };
        return vivim.OperateKeys(new("settle", "Close a call in doubt at its real cost") { call, cost }, async (keys, context, token) =>
        {
            var request =
                new V1.SettleAiCallRequest { Id = context.Arguments.GetRequiredValue(call), CostMicros = context.Arguments.GetValue(cost) };
            context.ShowKey(await keys.SettleAiCallAsync(request, token));
        });
    }

    public static Command Prices(CommandRunner vivim) =>
        vivim.OperateKeys(new("prices", "Show the price table"), async (keys, context, token) =>
    {
        var table = await keys.GetPricesAsync(new(), token);
        context.ShowAnswer(table, page =>
        {
            page.Line($"Prices of version {table.Version}, for a million tokens:");
            page.Table(["provider", "model", "input", "cached input", "output", "in a batch"], table.Prices.Select(Row));
        });
    });

    public static Command Optimize(CommandRunner vivim)
    {
        var apply = new Option<bool>("--apply") { Description = "Make the moves" };
        return vivim.OperateKeys(
            new("optimize", "Say which allocations have a better provider key") { apply }, async (keys, context, token) =>
        {
            var answer = await keys.OptimizeAllocationsAsync(new() { Apply = context.Arguments.GetValue(apply) }, token);
            context.ShowAnswer(answer, page => page.Table(
                ["key", "from", context.Arguments.GetValue(apply) ? "moved to" : "would move to", "why"],
                answer.Moves.Select(move => (object?[])[move.Key, move.FromProviderKey, move.ToProviderKey, move.Reason])));
        });
    }

    private static object?[] Row(V1.CostRow row) =>
    [
        row.Name, row.Calls, row.CallsInDoubt, row.InputTokens, row.CachedTokens, row.OutputTokens, AiAmounts.Dollars(row.CostMicros),
        AiAmounts.Dollars(row.ReservedMicros),
    ];

    private static object?[] Row(V1.ModelPrice price) =>
    [
        price.Provider, price.Model, AiAmounts.Dollars(price.InputMicros),
        price.HasCachedMicros ? AiAmounts.Dollars(price.CachedMicros) : "",
        AiAmounts.Dollars(price.OutputMicros), price.BatchPercent > 0 ? $"{price.BatchPercent} %" : "",
    ];
}
