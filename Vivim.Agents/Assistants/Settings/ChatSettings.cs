using System.Globalization;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Settings;

/// <summary>Reads the section <c>chat</c> of hocon/vivim.conf. The part for messages reads <c>chat.messages</c>.</summary>
internal static class ChatSettings
{
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ChatLimits From(SettingsReader reader)
    {
        var timeout = reader.Duration("chat.tools.timeout", TimeSpan.FromSeconds(1), TimeSpan.FromDays(30));
        var config = new VivimChatConfig
        {
            ThreadOptions = new ChatThreadOptions
            {
                CreateNew = reader.Flag("chat.threads.create-new"),
                DeleteOld = reader.Flag("chat.threads.delete-old"),
                MaxThreads = (uint)reader.Number("chat.threads.max-threads", 1, 1_000),
            },
            AiOptions = ReadAiOptions(reader),
            ToolOptions = new ChatToolOptions
            {
                Enabled = reader.Flag("chat.tools.enabled"),
                AutoExecute = reader.Flag("chat.tools.auto-execute"),
                TimeoutMs = (long)timeout.TotalMilliseconds,
            },
        };
        return new ChatLimits(
            config,
            reader.DailyBudget("chat.daily-budget"),
            reader.DailyBudget("chat.total-daily-budget"),
            (uint)reader.Number("chat.daily-calls", 0, 1_000_000),
            reader.Bytes("chat.threads.max-bytes", 0, 1L << 40))
        {
            TotalBytes = reader.Bytes("chat.total-bytes", 0, TotalQuota.MaxBytes),
            MaxInputTokens = reader.Number("chat.ai.max-input-tokens", 1_000, 1_000_000),
        };
    }

    private static ChatAiOptions ReadAiOptions(SettingsReader reader)
    {
        const string Provider = "chat.ai.provider";
        const string Temperature = "chat.ai.temperature";
        var options = new ChatAiOptions
        {
            Provider = reader.Text(Provider).Length == 0
                ? ""
                : reader.OneOf(Provider, "openai", "anthropic", "google", "mistral", "ollama", "local"),
            Model = reader.Text("chat.ai.model"),
            MaxTokens = (uint)reader.Number("chat.ai.max-tokens", 1, 65_536),
        };
        var text = reader.Text(Temperature);
        if (text.Length == 0) return options;
        var isNumber = double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value);
        options.Temperature = isNumber && value <= 2
            ? value
            : throw reader.Wrong(Temperature, PrintableText.Of(text, 200), "a number from 0 to 2, or empty");
        return options;
    }
}
