using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Spectre.Console;
using Vivim.Protocol;

namespace Vivim.Cli.Output;

/// <summary>
/// A command's output. With <c>--json</c>, standard output holds only one JSON object, or one object per line for streams. Otherwise it
/// holds text for people. Errors and progress go to standard error. All text is made printable here, so no node, file or argument can move
/// the cursor, fake a line or reorder letters.
/// </summary>
public sealed class Terminal
{
    private const int WidthWhenRedirected = 200;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly SearchValues<char> LowerCase = SearchValues.Create("abcdefghijklmnopqrstuvwxyz");

    private readonly TextWriter output;
    private readonly TextWriter error;
    private readonly Page page;
    private readonly bool isErrorWatched;
    private readonly List<string> heldWarnings = [];

    public Terminal(bool json, TextWriter output, TextWriter error)
    {
        IsJson = json;
        this.output = PrintableWriter.Of(output);
        this.error = PrintableWriter.Of(error);
        // A person watches where these are the process's own streams, and lead to a terminal.
        var isWatched = ReferenceEquals(output, Console.Out) && !Console.IsOutputRedirected;
        isErrorWatched = ReferenceEquals(error, Console.Error) && !Console.IsErrorRedirected;
        var console = Create(output, isWatched);
        page = new Page(this.output, console, isWatched && console.Profile.Capabilities.Ansi);
        Progress = Create(error, isErrorWatched);
    }

    public bool IsJson { get; }

    /// <summary>Standard input.</summary>
    public UserInput Input { get; init; } = UserInput.None;

    /// <summary>The files that the command line names. A message that begins with one of them keeps its case.</summary>
    public IReadOnlyCollection<string> FileNames { get; init; } = [];

    /// <summary>True when a progress bar has somebody to watch it, or a log to be read.</summary>
    public bool ShowsProgress => !IsJson || isErrorWatched;

    /// <summary>Standard error, for <see cref="ProgressBars"/>, which has nothing to show but numbers.</summary>
    internal IAnsiConsole Progress { get; }

    /// <summary>Shows a result: <paramref name="value"/> as JSON, or what <paramref name="text"/> puts on the page.</summary>
    public void Show<T>(T value, Action<Page> text)
    {
        if (IsJson) output.WriteLine(JsonOf(value));
        else text(page);
    }

    /// <summary>Shows a result as JSON, or its fields as a two-column table.</summary>
    public void Show<T>(T value, params (string Name, object? Value)[] fields) => Show(value, text => text.Fields(fields));

    /// <summary>Shows a result as JSON, or as a line that no width of a terminal breaks, for scripts that read it.</summary>
    public void ShowLine<T>(T value, PrintableLine line) => Show(value, text => text.Line(line));

    /// <summary>As <see cref="ShowLine"/>, for several lines.</summary>
    public void ShowLines<T>(T value, IReadOnlyList<PrintableLine> lines) => Show(value, text =>
    {
        foreach (var line in lines) text.Line(line);
    });

    /// <summary>Opens standard input as UTF-8, whatever the locale says.</summary>
    public static TextReader OpenInput() => new StreamReader(Console.OpenStandardInput());

    /// <summary>Writes one line of JSON for another program, at once.</summary>
    public void WriteJsonLine(string json)
    {
        output.WriteLine(PrintableText.OfJson(json));
        output.Flush();
    }

    /// <summary>A remark for people beside the result; nothing with <c>--json</c>.</summary>
    public void Remark(PrintableLine sentence)
    {
        if (!IsJson) error.WriteLine(sentence.ToString());
    }

    /// <summary>
    /// A problem that does not end the command, on standard error. With <c>--json</c> it is a line of JSON.
    /// </summary>
    public void Warn(string warning) => error.WriteLine(
        IsJson
            ? JsonOf(new { warning })
            : $"Warning: {PrintableText.Of(warning, PrintableText.MaxFieldLength).TrimEnd('.')}.");

    /// <summary>
    /// Warns of what a command is about to do. JSON holds that back until it is done, because scripts read a failed
    /// command's standard error as one object.
    /// </summary>
    public void WarnOfEffect(string warning)
    {
        if (IsJson) heldWarnings.Add(warning);
        else Warn(warning);
    }

    /// <summary>Writes what <see cref="WarnOfEffect"/> has held back.</summary>
    public void FlushWarnings()
    {
        heldWarnings.ForEach(Warn);
        heldWarnings.Clear();
    }

    /// <summary>Shows JSON whole on standard error, with its invisible characters escaped, before a question.</summary>
    public void ShowForApproval(string json) => error.WriteLine(PrintableText.OfJson(json));

    /// <summary>Asks on standard error, even with <c>--json</c>. Only a yes is true.</summary>
    public async Task<bool> ConfirmAsync(PrintableLine question, CancellationToken cancellationToken)
    {
        await error.WriteAsync($"{question} [y/N] ", cancellationToken);
        await error.FlushAsync(cancellationToken);
        return (await Input.ReadLineAsync(cancellationToken)).ToLowerInvariant() is "y" or "yes";
    }

    /// <summary>Asks a person whether to go on despite a doubt. A script goes on, with a warning.</summary>
    /// <exception cref="CommandFailedException">NOT_CONFIRMED.</exception>
    public async Task ConfirmOrWarnAsync(string doubt, CancellationToken cancellationToken)
    {
        // A script inherits the terminal that started it, but usually reads the output.
        if (!Input.IsInteractive || IsJson || (Input == UserInput.Standard && Console.IsOutputRedirected))
        {
            WarnOfEffect(doubt);
        }
        else if (!await ConfirmAsync($"{Sentence(doubt)} Go on?", cancellationToken))
        {
            throw new CommandFailedException("NOT_CONFIRMED", "nothing was done");
        }
    }

    /// <summary>Asks for a secret on standard error, and does not show the answer.</summary>
    public async Task<string> AskSecretAsync(PrintableLine question, CancellationToken cancellationToken)
    {
        await error.WriteAsync($"{question}: ", cancellationToken);
        await error.FlushAsync(cancellationToken);
        var answer = await Input.ReadHiddenLineAsync(cancellationToken);
        await error.WriteLineAsync(cancellationToken);
        return answer;
    }

    public void Fail(string reason, string message) =>
        error.WriteLine(
            IsJson ? JsonOf(new { error = new { reason, message } }) : Sentence(PrintableText.Of(message, PrintableText.MaxFieldLength)));

    private static string JsonOf<T>(T value) => PrintableText.OfJson(JsonSerializer.Serialize(value, Json));

    private string Sentence(string message)
    {
        var firstWord = message.AsSpan(0, Math.Max(message.IndexOf(' ', StringComparison.Ordinal), 0));
        var isName = firstWord.ContainsAnyExcept(LowerCase)
            || FileNames.Any(name => message.StartsWith($"{name} ", StringComparison.Ordinal));
        var end = message.Length > 0 && message[^1] is '.' or '?' ? "" : ".";
        return isName || firstWord.IsEmpty ? message + end : char.ToUpperInvariant(message[0]) + message[1..] + end;
    }

    private static IAnsiConsole Create(TextWriter writer, bool isWatched)
    {
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer), Ansi = isWatched ? AnsiSupport.Detect : AnsiSupport.No });
        if (!isWatched) console.Profile.Width = WidthWhenRedirected;
        return console;
    }
}
