using System.CommandLine;
using System.CommandLine.Parsing;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>An id as the user has typed it: whole, or only its first digits.</summary>
internal sealed record TypedId(V1.IdKind Kind, string Digits)
{
    /// <summary>Returns the whole id. Only a prefix needs the node.</summary>
    /// <exception cref="CommandFailedException">No id has the prefix, or several have.</exception>
    public async Task<Hash256> ResolveAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (IdArgument.IsId(Digits)) return Hash256.FromHex(Digits);
        var noun = KebabCase.Of($"{Kind}");
        return await context.Client.CompleteIdAsync(Kind, Digits, cancellationToken) switch
        {
            [var only] => only,
            [] =>
                throw new CommandFailedException("ID_UNKNOWN", $"this node knows no {noun} whose id begins with {Digits}"),
            var several => throw new CommandFailedException(
                "ID_AMBIGUOUS", $"more than one {noun} has an id that begins with {Digits}: {string.Join(", ", several)}"),
        };
    }
}

/// <summary>Arguments that name a transaction. A post and an anchor have the id of their transaction.</summary>
internal static class IdArgument
{
    /// <summary>With fewer digits, a typing error would often name another post.</summary>
    public const int MinPrefixLength = 6;

    private const int Length = Hash256.Size * 2;

    /// <summary>An argument that takes only a whole id.</summary>
    public static Argument<Hash256> Whole(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = static result => Parse(result, Length) is { } digits ? Hash256.FromHex(digits) : default,
    };

    /// <summary>An argument that takes an id, or a unique prefix of one.</summary>
    public static Argument<TypedId> Of(V1.IdKind kind, string name) => new(name)
    {
        Description = $"The {KebabCase.Of($"{kind}")}'s id, or its first {MinPrefixLength} or more digits",
        CustomParser = result => new TypedId(kind, Parse(result, MinPrefixLength) ?? ""),
    };

    public static Argument<TypedId> Post() => Of(V1.IdKind.Post, "POST");

    public static Option<TypedId?> PostOption(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "POST",
        CustomParser = static result => new TypedId(V1.IdKind.Post, Parse(result, MinPrefixLength) ?? ""),
    };

    /// <inheritdoc cref="TypedId.ResolveAsync"/>
    public static Task<Hash256> ResolveIdAsync(
        this CommandContext context, Argument<TypedId> id, CancellationToken cancellationToken) =>
        context.Arguments.GetRequiredValue(id).ResolveAsync(context, cancellationToken);

    /// <summary>Returns null if the option is not given.</summary>
    public static async Task<Hash256?> ResolveIdAsync(
        this CommandContext context, Option<TypedId?> id, CancellationToken cancellationToken) =>
        context.Arguments.GetValue(id) is { } given ? await given.ResolveAsync(context, cancellationToken) : null;

    public static bool IsId(string text) => text.Length == Length && IsPrefix(text);

    public static bool IsPrefix(string text) =>
        text.Length is >= MinPrefixLength and <= Length && text.All(char.IsAsciiHexDigit);

    private static string? Parse(ArgumentResult result, int minLength)
    {
        var text = result.Tokens[0].Value;
        var digits = PastedText.CleanCode(text).TrimEnd('…');
        if (digits.Length >= minLength && IsPrefix(digits)) return digits;
        var enough = minLength < Length ? $", of which the first {minLength} are often enough" : "";
        result.AddError($"'{text}' is not a transaction id: it has {Length} hexadecimal digits{enough}");
        return null;
    }
}
