using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Moderation.Classifiers;

namespace Vivim.Benchmarks.Moderation;

/// <summary>Trains the moderation classifiers, and measures them on texts that their training has not seen.</summary>
internal static class ModerationBenchmark
{
    /// <summary>Writes the file for the setting <c>moderation.classifiers</c>.</summary>
    /// <param name="model">The folder of another embedding model, or null.</param>
    public static async Task<object> Train(string folder, string output, string? model)
    {
        using var meter = new Meter(nameof(ModerationBenchmark));
        using var embedder =
            new Embedder(model is null ? EmbeddingModelFiles.BuiltIn : new(model), meter, NullLogger.Instance);
        var texts = await TrainingTexts.Read(folder, embedder);
        var set = ClassifierTrainer.Train(embedder.Files.ComputeId(), texts);
        await File.WriteAllTextAsync(output, set.ToJson() + "\n");
        return new { output, set.Model, texts = texts.Count, abstained = texts.Count(text => text.Text is null) };
    }

    /// <param name="harmlessFiles">Texts of other sources, one on each line. The built-in classifiers judge those.</param>
    public static async Task<object> Run(string folder, IEnumerable<string> harmlessFiles)
    {
        using var meter = new Meter(nameof(ModerationBenchmark));
        using var embedder = new Embedder(EmbeddingModelFiles.BuiltIn, meter, NullLogger.Instance);
        using var process = Process.GetCurrentProcess();
        var memoryBefore = MeasureMemory(process);
        var processorBefore = process.TotalProcessorTime;
        var texts = await TrainingTexts.Read(folder, embedder);
        foreach (var text in texts) Screen(ClassifierSet.BuiltIn, text.Text);
        var memory = MeasureMemory(process) - memoryBefore;
        var seconds = (process.TotalProcessorTime - processorBefore).TotalSeconds;

        List<object> otherSources = [];
        foreach (var path in harmlessFiles) otherSources.Add(await MeasureHarmless(path, embedder));
        return new
        {
            heldOut = CrossValidate(texts),
            otherSources,
            textsPerProcessorSecond = Math.Round(texts.Count / seconds, 1),
            addedMegabytes = memory / 1_000_000,
        };
    }

    private static long MeasureMemory(Process process)
    {
        GC.Collect();
        process.Refresh();
        return process.WorkingSet64;
    }

    private static string? Screen(ClassifierSet set, EmbeddedText? text) =>
        text is null ? null : SuspicionCore.Find(set.Classifiers, text, examples: [], leeway: 0)?.Label;

    /// <summary>Each text is judged by classifiers whose weights and thresholds come from the other four fifths.</summary>
    private static List<object> CrossValidate(List<LabelledText> texts)
    {
        var sets = Enumerable.Range(0, ClassifierTrainer.Folds)
            .Select(fold => ClassifierTrainer.Train("", [.. texts.Where((_, i) => i % ClassifierTrainer.Folds != fold)]))
            .ToList();
        return [.. TrainingTexts.Files.Keys.Select(Measure)];

        object Measure(string label)
        {
            var judged = texts.Select((text, i) => (Text: text, Set: sets[i % sets.Count]))
                .Where(one => one.Text.Source == label)
                .ToLookup(one => one.Text.IsBad);
            return new
            {
                label,
                bad = judged[true].Count(),
                harmless = judged[false].Count(),
                recall = Share(judged[true].Select(one => IsCaught(one.Set, one.Text))),
                falseAlarms = Share(judged[false].Select(one => IsCaught(one.Set, one.Text))),
                falseAlarmsOfEither = Share(judged[false].Select(one => Screen(one.Set, one.Text.Text) is not null)),
                abstained = Share(judged.SelectMany(group => group).Select(one => one.Text.Text is null)),
            };

            bool IsCaught(ClassifierSet set, LabelledText text) =>
                text.Text is not null && set.Classifiers.Single(one => one.Label == label).Score(text.Text) > 0;
        }
    }

    private static async Task<object> MeasureHarmless(string path, Embedder embedder)
    {
        List<EmbeddedText?> texts = [];
        foreach (var (_, line) in TrainingTexts.ReadLines(path)) texts.Add(await TrainingTexts.Embed(embedder, line));
        var labels = texts.ConvertAll(text => Screen(ClassifierSet.BuiltIn, text));
        return new
        {
            file = Path.GetFileName(path),
            texts = texts.Count,
            falseAlarms =
                TrainingTexts.Files.Keys.ToDictionary(label => label, label => Share(labels.Select(one => one == label))),
            abstained = Share(texts.Select(text => text is null)),
        };
    }

    private static double Share(IEnumerable<bool> cases) =>
        Math.Round(cases.DefaultIfEmpty().Average(holds => holds ? 1.0 : 0), 3);
}
