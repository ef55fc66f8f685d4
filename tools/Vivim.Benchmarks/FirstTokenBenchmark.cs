using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Providers;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>Median times from a question, with a provider that answers at once.</summary>
/// <param name="ProgramMs">Until the provider has a program's request, which passes no worker.</param>
/// <param name="ThreadMs">Until the provider has a thread's request, which passes three.</param>
/// <param name="ConsultationMs">Until the client has a consultation's first token.</param>
internal sealed record FirstTokenReport(double ProgramMs, double ThreadMs, double ConsultationMs);

/// <summary>What the AI workers add before a person's first token.</summary>
internal static class FirstTokenBenchmark
{
    private const string Secret = "sk-benchmark-secret";
    private const int WarmUps = 50;
    private const int Trials = 101;
    private const int Notes = 20;

    public static async Task<FirstTokenReport> Measure(VivimClient client, Uri http, string operatorKeyFile)
    {
        await using var fake = await FakeProvider.StartAsync();
        using var operatorKey = SigningKey.ReadFrom(operatorKeyFile);
        var keys = client.OperateApiKeys(operatorKey);
        var provider = new ApiKey { Name = "fake", Provider = "openai", Address = fake.AddressOf("openai"), AllowsPrivateAddress = true };
        await keys.CreateApiKeyAsync(new() { Key = provider, Secret = Secret });
        var program = (await keys.CreateApiKeyAsync(new() { Key = new() { Name = "program" } })).Secret;

        using var key = SigningKey.Generate();
        var person = client.As(key);
        await person.RegisterAsync();
        await client.Chat(operatorKey).SetBudgetAsync(new() { Person = $"{person.Did}", DailyBudgetMicros = 10_000_000 });
        for (var note = 0; note < Notes; note++) await client.Ai(key).RememberAsync(new() { Text = $"This is note {note}." });

        var chat = client.Chat(key);
        return new FirstTokenReport(
            await MeasureMedian(() => TimeRequest(fake[Secret], () => OpenAiCaller.ChatAsync(http, program, stream: true))),
            await MeasureMedian(() => TimeRequest(fake[Secret], () => ChatBenchmark.Ask(chat, $"{Guid.NewGuid():n}"))),
            await MeasureMedian(() => TimeConsultation(chat)));
    }

    private static async Task<TimeSpan> TimeRequest(FakeProvider.Account account, Func<Task> ask)
    {
        var before = account.Requests;
        var start = Stopwatch.GetTimestamp();
        var asking = Task.Run(ask);
        while (account.Requests == before && !asking.IsCompleted) Thread.Sleep(1);
        var took = Stopwatch.GetElapsedTime(start);
        await asking;
        return account.Requests > before ? took : throw new InvalidOperationException("no request has reached the provider");
    }

    private static async Task<TimeSpan> TimeConsultation(ChatClient chat)
    {
        var start = Stopwatch.GetTimestamp();
        var arrivals = await chat.ConsultAsync(new() { Task = ConsultTask.Answer, Prompt = "What is new?" })
            .Select(_ => Stopwatch.GetElapsedTime(start))
            .ToListAsync();
        return arrivals[0];
    }

    private static async Task<double> MeasureMedian(Func<Task<TimeSpan>> trial)
    {
        List<TimeSpan> times = [];
        while (times.Count < WarmUps + Trials) times.Add(await trial());
        return Math.Round(times.Skip(WarmUps).Order().ElementAt(Trials / 2).TotalMilliseconds, 1);
    }
}
