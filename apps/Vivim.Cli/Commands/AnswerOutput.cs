using System.Text.Json;
using Google.Protobuf;
using Vivim.Cli.Output;
using Vivim.Protocol;

namespace Vivim.Cli.Commands;

/// <summary>How commands show a node's answer. With --json they print it in protobuf's JSON form.</summary>
internal static class AnswerOutput
{
    private static readonly JsonFormatter Json = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    public static JsonElement JsonOf(IMessage message) => JsonElement.Parse(Json.Format(message));

    public static void ShowAnswer(this CommandContext context, IMessage answer, Action<Page> text) =>
        context.Terminal.Show(JsonOf(answer), text);

    /// <summary>Spells a level or a state as the settings and the docs do.</summary>
    public static string ToWord(this Enum value) => KebabCase.Of($"{value}");
}
