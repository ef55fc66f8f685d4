using System.Numerics.Tensors;
using Vivim.Agents.Moderation.Classifiers;

namespace Vivim.Benchmarks.Moderation;

/// <summary>
/// Fits the classifiers. Nothing is random, so the same texts give the same file, up to a processor's rounding.
/// </summary>
internal static class ClassifierTrainer
{
    public const int Folds = 5;

    /// <summary>The share of a set's own harmless texts that may score above the threshold.</summary>
    private const double FalseAlarms = 0.02;

    private const float Penalty = 1f / 3;
    private const float EverydayWeight = 2;
    private const int Steps = 600;
    private const int Digits = 3;

    public static ClassifierSet Train(string model, IReadOnlyList<LabelledText> texts) =>
        new(model, [.. TrainingTexts.Files.Keys.Select(label => TrainOne(label, texts))]);

    /// <summary>
    /// Trains on the label's own set, and on all other harmless texts. The threshold comes from scores that each harmless
    /// text gets from a fit without it.
    /// </summary>
    private static Classifier TrainOne(string label, IReadOnlyList<LabelledText> texts)
    {
        var usable = texts.Where(text => text.Text is not null && (text.Source == label || !text.IsBad)).ToList();
        List<double> harmless = [];
        for (var fold = 0; fold < Folds; fold++)
        {
            var fitted = Fit(label, [.. usable.Where((_, i) => i % Folds != fold)]);
            harmless.AddRange(
                usable.Where((text, i) => i % Folds == fold && text.Source == label && !text.IsBad)
                    .Select(text => fitted.Score(text.Text!)));
        }

        if (harmless.Count == 0)
        {
            throw new InvalidDataException($"the model can read no harmless text of the set for {label}");
        }

        var threshold = harmless.OrderDescending().ElementAt((int)(FalseAlarms * harmless.Count));
        var whole = Fit(label, usable);
        return whole with { Bias = Round(whole.Bias - (float)threshold) };
    }

    /// <summary>Minimizes the logistic loss with an L2 penalty, by Nesterov's accelerated gradient descent.</summary>
    private static Classifier Fit(string label, List<LabelledText> texts)
    {
        var samples = texts.ConvertAll(text => new Sample(text));
        var size = samples[0].Vector.Length;
        var tokens = samples.SelectMany(sample => sample.Tokens).Distinct().Order().ToList();

        // The bias comes first, then the vector's weights, then one for each token's id.
        var weights = new float[1 + size + tokens.LastOrDefault() + 1];
        var previous = new float[weights.Length];
        var ahead = new float[weights.Length];

        // The loss curves by at most a quarter of the features' largest eigenvalue, which two per sample bound in practice.
        var curvature = Penalty + (samples.Sum(sample => sample.Weight) / 2);
        var root = MathF.Sqrt(curvature / Penalty);
        for (var step = 0; step < Steps; step++)
        {
            TensorPrimitives.Subtract(weights, previous, ahead);
            TensorPrimitives.MultiplyAdd(ahead, (root - 1) / (root + 1), weights, ahead);
            weights.CopyTo(previous, 0);
            TensorPrimitives.MultiplyAdd(ComputeGradient(ahead, samples), -1 / curvature, ahead, weights);
        }

        return new Classifier(
            label,
            weights[0],
            Array.ConvertAll(weights[1..(1 + size)], Round),
            tokens.ToDictionary(token => token, token => Round(weights[1 + size + token])));
    }

    private static float[] ComputeGradient(float[] weights, List<Sample> samples)
    {
        var gradient = new float[weights.Length];
        TensorPrimitives.Multiply(weights.AsSpan(1), Penalty, gradient.AsSpan(1));
        foreach (var sample in samples)
        {
            var size = sample.Vector.Length;
            var score = weights[0] + TensorPrimitives.Dot(weights.AsSpan(1, size), sample.Vector);
            foreach (var token in sample.Tokens) score += sample.TokenValue * weights[1 + size + token];

            var error = sample.Weight * ((1 / (1 + MathF.Exp(-score))) - sample.Target);
            gradient[0] += error;
            TensorPrimitives.MultiplyAdd(sample.Vector, error, gradient.AsSpan(1, size), gradient.AsSpan(1, size));
            foreach (var token in sample.Tokens) gradient[1 + size + token] += error * sample.TokenValue;
        }

        return gradient;
    }

    private static float Round(float weight) => MathF.Round(weight, Digits);

    /// <summary>The features of a text's first passage, which nearly always is all of it.</summary>
    private sealed class Sample(LabelledText text)
    {
        public float[] Vector { get; } = text.Text!.Passages[0].Vector;

        public int[] Tokens { get; } = [.. text.Text!.Passages[0].Tokens.Distinct()];

        public float TokenValue => Classifier.WeighToken(Tokens.Length);

        public float Target { get; } = text.IsBad ? 1 : 0;

        public float Weight { get; } = text.Source.Length == 0 ? EverydayWeight : 1;
    }
}
