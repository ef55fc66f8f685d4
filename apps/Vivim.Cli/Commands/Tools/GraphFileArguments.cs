using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using Vivim.Cli.Load;

namespace Vivim.Cli.Commands.Tools;

/// <summary>The options of <c>vivim load graph</c> that settle what a file leaves open.</summary>
internal static class GraphFileArguments
{
    private static readonly Option<char?> Separator = new("--separator")
    {
        Description = "What stands between the columns: tab, comma, semicolon, space, or one character",
        HelpName = "NAME",
        CustomParser = ParseSeparator,
    };

    private static readonly Option<(string, string)?> Columns = new("--columns")
    {
        Description = "The follower's column and the followee's, by title or by number, such as 2,3",
        HelpName = "A,B",
        CustomParser = static result => result.Tokens[0].Value.Split(',', StringSplitOptions.TrimEntries) is [var a, var b]
            ? (a, b)
            : Refuse<(string, string)?>(result, "--columns names two columns, such as 2,3 or Source,Target"),
    };

    private static readonly Option<Encoding?> Charset = new("--encoding")
    {
        Description = "The encoding of a file that is not Unicode, such as windows-1252",
        HelpName = "NAME",
        CustomParser = ParseEncoding,
    };

    private static readonly Option<bool> Header =
        new("--header") { Description = "The first row holds the columns' titles" };
    private static readonly Option<bool> NoHeader = new("--no-header") { Description = "The first row is an edge" };
    private static readonly Option<bool> Mutual =
        new("--mutual") { Description = "Each edge is a follow in both directions" };

    public static void AddTo(Command command, Option excluded)
    {
        Option[] all = [Separator, Columns, Header, NoHeader, Charset, Mutual];
        Array.ForEach(all, command.Add);
        command.Validators.Add(result =>
        {
            if (result.GetValue(Header) && result.GetValue(NoHeader))
            {
                result.AddError("give --header or --no-header, not both");
            }

            var given = Array.Find(all, one => result.GetResult(one) is { Implicit: false });
            if (given is not null && result.GetResult(excluded) is not null)
            {
                result.AddError($"{given.Name} is for a FILE, not for {excluded.Name}");
            }
        });
    }

    public static GraphFileOptions Read(ParseResult arguments) => new()
    {
        Separator = arguments.GetValue(Separator),
        Columns = arguments.GetValue(Columns),
        HasHeader = arguments.GetValue(Header) ? true : arguments.GetValue(NoHeader) ? false : null,
        Encoding = arguments.GetValue(Charset),
        IsMutual = arguments.GetValue(Mutual),
    };

    private static char? ParseSeparator(ArgumentResult result) => result.Tokens[0].Value switch
    {
        "tab" or @"\t" => '\t',
        "comma" => ',',
        "semicolon" => ';',
        "space" => ' ',
        [var one and not ('"' or '\r' or '\n')] => one,
        _ => Refuse<char?>(result, "--separator is tab, comma, semicolon, space, or one character"),
    };

    private static Encoding? ParseEncoding(ArgumentResult result)
    {
        var name = result.Tokens[0].Value;
        var page = name.StartsWith("cp", StringComparison.OrdinalIgnoreCase) ? name[2..] : name;
        try
        {
            return int.TryParse(page, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? CodePagesEncodingProvider.Instance.GetEncoding(number) ?? Encoding.GetEncoding(number)
                : CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return Refuse<Encoding>(
                result, $"'{name}' is no known encoding: write e.g. windows-1252, macintosh or shift_jis");
        }
    }

    private static T? Refuse<T>(ArgumentResult result, string message)
    {
        result.AddError(message);
        return default;
    }
}
