using System.Text.RegularExpressions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Gateway.Errors;

/// <summary>docs/spec/errors.md lists every reason that a caller can get, each with its code, metadata and retry.</summary>
public sealed partial class ErrorTableTests
{
    [Fact]
    public void Every_reason_in_the_program_is_in_the_table_with_its_code_and_no_other()
    {
        var page = Markup().Replace(File.ReadAllText(Path.Combine(Repository.Root, "docs", "spec", "errors.md")), "");
        var rows = TableRow().Matches(page)
            .Select(row => string.Join('|', row.Groups.Values.Skip(1).Select(cell => cell.Value.Trim())));

        Assert.Equal(ErrorReason.All.Values.Select(RowOf), rows);

        static string RowOf(ErrorReason reason) => $"{reason.Name}|{UpperSnakeCase.Of($"{reason.Code}")}"
            + $"|{string.Join(", ", reason.MetadataKeys)}|{(reason.IsTemporary ? "yes" : "")}|{reason.Remedy}";
    }

    [Fact]
    public void Every_refusal_of_a_transaction_or_a_token_has_its_row() => Assert.Empty(
        Enum.GetValues<RefusalReason>().Select(Refusal.CodeOf)
            .Concat(Enum.GetValues<TokenRefusalReason>().Select(reason => new TokenRefusal(reason, "").Code))
            .Except(ErrorReason.All.Keys));

    [GeneratedRegex(
        @"^\| (?<reason>[A-Z_]+) \| (?<code>[A-Z][A-Z_]+)[^|\n]*\|(?<keys>[^|\n]*)\|(?<retry>[^|\n]*)\|(?<remedy>.*)\|$",
        RegexOptions.Multiline, 10_000)]
    private static partial Regex TableRow();

    [GeneratedRegex(@"`|\[|\]\([^)]*\)", RegexOptions.None, 10_000)]
    private static partial Regex Markup();
}
