using System.Text.RegularExpressions;
using Grpc.Core;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Gateway;

/// <summary>docs/spec/errors.md lists every reason that a caller can get, each with its code.</summary>
public sealed partial class ErrorTableTests
{
    internal static readonly IReadOnlyList<Row> Table = [.. TableRow().Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs", "spec", "errors.md")))
        .Select(match => new Row(match.Groups["reason"].Value, match.Groups["codes"].Value))];

    internal sealed record Row(string Reason, string Codes)
    {
        public bool Has(StatusCode code) => Regex.IsMatch(Codes, $@"\b{Vivim.Protocol.UpperSnakeCase.Of(code.ToString())}\b", RegexOptions.NonBacktracking);
    }

    [Fact]
    public void Every_reason_in_the_program_is_in_the_table_with_its_code_and_no_other()
    {
        var known = Directory.EnumerateFiles(Path.Combine(Repository.Root, "Vivim.Gateway"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => CodeAndReason().Matches(File.ReadAllText(file)))
            .Select(match => (Reason: match.Groups["reason"].Value, Code: Enum.Parse<StatusCode>(match.Groups["code"].Value)))
            // What an operator drops is told of as the state of the transaction, and is no error.
            .Concat(Enum.GetValues<RefusalReason>().Where(reason => reason != RefusalReason.DroppedByOperator).Select(reason => (Reason: Refusal.CodeOf(reason), Code: RpcErrors.CodeOf(reason))))
            .Concat(Enum.GetValues<TokenRefusalReason>().Select(reason => (Reason: new TokenRefusal(reason, "").Code, Code: StatusCode.Unauthenticated)))
            .Concat(new[] { LimitRefusal.Connections, LimitRefusal.Calls, LimitRefusal.Answers }.Select(limit => (limit.Reason, Code: StatusCode.ResourceExhausted)))
            .Append((Reason: Refusal.OutcomeUnknown, Code: StatusCode.Unavailable))
            .Distinct().ToList();

        Assert.All(known, one => Assert.True(Table.Any(row => row.Reason == one.Reason && row.Has(one.Code)), $"{one} is not in docs/spec/errors.md"));
        Assert.Equal([], Table.Select(row => row.Reason).Except(known.Select(one => one.Reason)));
    }

    [GeneratedRegex(@"^\| (?<reason>[A-Z]+(_[A-Z]+)*) \| (?<codes>[A-Z][A-Z_]+[^|]*) \|", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex TableRow();

    [GeneratedRegex(@"StatusCode\.(?<code>\w+)(,| =>)\s+""(?<reason>[A-Z]+(_[A-Z]+)*)""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex CodeAndReason();
}
