using System.CommandLine;
using System.CommandLine.Parsing;
using Vivim.Protocol;

namespace Vivim.Cli.Commands;

/// <summary>Arguments that name a transaction. A post and an anchor have the id of their transaction.</summary>
internal static class IdArgument
{
    public static Argument<Hash256> Of(string name, string description) =>
        new(name) { Description = description, CustomParser = static result => Parse(result).GetValueOrDefault() };

    public static Argument<Hash256> Post() => Of("POST", "The post's id");

    public static Option<Hash256?> PostOption(string name, string description) =>
        new(name) { Description = description, HelpName = "POST", CustomParser = Parse };

    public static bool IsId(string text) => text.Length == Hash256.Size * 2 && text.All(char.IsAsciiHexDigit);

    private static Hash256? Parse(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (IsId(text)) return Hash256.FromHex(text);
        result.AddError($"'{text}' is not a transaction id: it has {Hash256.Size * 2} hexadecimal digits");
        return null;
    }
}
