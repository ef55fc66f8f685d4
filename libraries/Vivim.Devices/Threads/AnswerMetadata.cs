using Google.Protobuf.WellKnownTypes;

namespace Vivim.Devices.Threads;

/// <summary>The metadata of an AI's answer in a conversation: what it was asked, and what it has cost.</summary>
internal static class AnswerMetadata
{
    private const int MaxPromptLength = 1_000;

    public static Struct Create(string prompt, long costMicros) => new()
    {
        Fields =
        {
            ["prompt"] = Value.ForString(string.Concat(prompt.EnumerateRunes().Take(MaxPromptLength))),
            ["cost_micros"] = Value.ForNumber(costMicros),
        },
    };
}
