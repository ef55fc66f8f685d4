using System.Numerics.Tensors;
using Vivim.Agents.Ai.Embeddings;

namespace Vivim.Agents.Moderation.Classifiers;

/// <summary>
/// A logistic regression on a passage's vector and on its set of tokens, which keeps the words that the vector blurs.
/// </summary>
/// <param name="Label">What it suspects.</param>
/// <param name="Bias">Includes the threshold, so that a score above 0 is a suspicion.</param>
/// <param name="TokenWeights">By a token's id.</param>
internal sealed record Classifier(string Label, float Bias, float[] VectorWeights, Dictionary<int, float> TokenWeights)
{
    /// <summary>The length of the tokens' part of the features. The vector's is 1.</summary>
    private const float TokenScale = 1.5f;

    /// <summary>Returns the feature value of each of a passage's distinct tokens.</summary>
    public static float WeighToken(int distinctTokens) => TokenScale / MathF.Sqrt(Math.Max(1, distinctTokens));

    /// <summary>Scores the worst passage, so that harmless padding hides nothing.</summary>
    public double Score(EmbeddedText text) => text.Passages.Max(Score);

    public double Score(Passage passage)
    {
        var tokens = passage.Tokens.Distinct().ToList();
        return Bias + TensorPrimitives.Dot(VectorWeights, passage.Vector)
            + (WeighToken(tokens.Count) * tokens.Sum(TokenWeights.GetValueOrDefault));
    }
}
