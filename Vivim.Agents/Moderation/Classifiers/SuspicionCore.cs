using System.Numerics.Tensors;
using Vivim.Agents.Ai.Embeddings;

namespace Vivim.Agents.Moderation.Classifiers;

/// <summary>An operator's verdict on a post.</summary>
/// <param name="Label">What the post deserves or does not. Null for no label at all.</param>
internal sealed record Example(long Decision, float[] Vector, string? Label, bool IsDeserved);

/// <summary>A label that a post may deserve.</summary>
/// <param name="Score">Above 0, in log-odds beyond the classifier's threshold.</param>
/// <param name="Precedent">The decision without which the post would have passed, or 0.</param>
internal sealed record Suspicion(string Label, double Score, long Precedent);

/// <summary>
/// Combines the classifiers with an operator's verdicts and an author's standing (docs/guides/moderation.md).
/// </summary>
internal static class SuspicionCore
{
    /// <summary>The score that an example stands for.</summary>
    private const double ExampleScore = 2;

    /// <summary>Below this cosine an example has no say.</summary>
    private const double Unrelated = 0.4;

    /// <summary>From this cosine on, it decides alone.</summary>
    private const double Alike = 0.8;

    private const double TrustedLeeway = 1;
    private const double LabeledLeeway = -0.5;

    /// <summary>Returns how far beyond the threshold an author's post must score.</summary>
    public static double GetLeeway(bool isTrusted, int upheldLabels)
    {
        if (isTrusted) return TrustedLeeway;
        return upheldLabels > 1 ? LabeledLeeway : 0;
    }

    /// <summary>Returns the strongest suspicion, or null.</summary>
    /// <param name="examples">Newest first.</param>
    public static Suspicion? Find(
        IEnumerable<Classifier> classifiers, EmbeddedText text, IReadOnlyList<Example> examples, double leeway)
    {
        var vector = text.ComputeVector();
        return classifiers
            .Select(classifier => Correct(classifier.Label, classifier.Score(text) - leeway, vector, examples))
            .Where(suspicion => suspicion.Score > 0)
            .MaxBy(suspicion => suspicion.Score);
    }

    /// <summary>
    /// Moves a score towards the nearest example. One verdict thus counts at once, and only for similar posts.
    /// </summary>
    private static Suspicion Correct(string label, double score, float[] vector, IReadOnlyList<Example> examples)
    {
        var nearest = examples.Where(example => (example.Label ?? label) == label)
            .MaxBy(example => TensorPrimitives.Dot(example.Vector, vector));
        if (nearest is null) return new Suspicion(label, score, Precedent: 0);

        var share = Math.Clamp((TensorPrimitives.Dot(nearest.Vector, vector) - Unrelated) / (Alike - Unrelated), 0, 1);
        var target = nearest.IsDeserved ? Math.Max(score, ExampleScore) : Math.Min(score, -ExampleScore);
        return new Suspicion(label, double.Lerp(score, target, share), score > 0 ? 0 : nearest.Decision);
    }
}
