using Sound = (string Code, int Letters);

namespace AkkaKv.Search.Text;

/// <summary>Computes how a word sounds, by Lawrence Philips's Double Metaphone.</summary>
/// <remarks>
/// Redis indexes and seeks only the primary of the algorithm's two codes, so the rules for the other are left out. Each rule gives the code for the letter at
/// the current position, and how many letters that covers. The first rule that fits counts.
/// </remarks>
internal ref struct DoubleMetaphone
{
    public const int CodeLengthMax = 4;

    private readonly ReadOnlySpan<byte> _word;
    private readonly bool _isSlavicOrGermanic;
    private readonly bool _hasGermanicStart;
    private int _position;

    private DoubleMetaphone(ReadOnlySpan<byte> word)
    {
        _word = word;
        _isSlavicOrGermanic = word.ContainsAny((byte)'w', (byte)'k') || word.IndexOf("cz"u8) >= 0;
        _hasGermanicStart = Begins("van ", "von ", "sch");
    }

    private readonly bool IsFirst => _position == 0;

    private readonly bool IsLast => _position == _word.Length - 1;

    /// <summary>Returns the code of a word in lower case, in <paramref name="buffer"/>. Only ASCII letters have a sound, so the code may be empty.</summary>
    public static ReadOnlySpan<byte> Encode(scoped ReadOnlySpan<byte> word, Span<byte> buffer)
    {
        var reader = new DoubleMetaphone(word);
        int length = 0;
        while (length < CodeLengthMax && reader._position < word.Length)
        {
            (string code, int letters) = reader.Read();
            reader._position += letters;
            for (int i = 0; i < code.Length && length < CodeLengthMax; i++)
            {
                buffer[length++] = (byte)code[i];
            }
        }

        return buffer[..length];
    }

    private readonly Sound Read() => Letter(0) switch
    {
        _ when IsFirst && Begins("gn", "kn", "pn", "wr", "ps") => ("", 1),
        _ when IsVowel(0) => (IsFirst ? "A" : "", 1),
        'b' => Absorbing("P", "b"),
        'c' => ReadC(),
        'd' when IsAt(1, "gi", "ge", "gy") => ("J", 3),
        'd' => Letter(1) == 'g' ? ("TK", 2) : Absorbing("T", "dt"),
        'f' => Absorbing("F", "f"),
        'g' => ReadG(),
        'h' when (IsFirst || IsVowel(-1)) && IsVowel(1) => ("H", 2),
        'j' => ReadJ(),
        'k' => Absorbing("K", "k"),
        'l' => Absorbing("L", "l"),
        'm' when IsAt(-1, "umber") || (IsAt(-1, "umb") && _position == _word.Length - 2) => ("M", 2),
        'm' => Absorbing("M", "m"),
        'n' => Absorbing("N", "n"),
        'p' => Letter(1) == 'h' ? ("F", 2) : Absorbing("P", "pb"),
        'q' => Absorbing("K", "q"),

        // French endings are silent: "Rogier", "Breaux". "Meier" and "Maier" are German.
        'r' when IsLast && !_isSlavicOrGermanic && IsAt(-2, "ie") && !IsAt(-4, "me", "ma") => ("", 1),
        'x' when IsLast && IsAt(-2, "au", "ou") => ("", 1),
        'r' => Absorbing("R", "r"),
        's' => ReadS(),
        't' when IsAt(1, "ion", "ia", "ch") => ("X", 3),
        't' when IsAt(1, "h", "th") => (IsAt(2, "om", "am") || _hasGermanicStart ? "T" : "0", 2),
        't' => Absorbing("T", "td"),
        'v' => Absorbing("F", "v"),
        'w' when Letter(1) == 'r' => ("R", 2),
        'w' when IsAt(1, "icz", "itz") && !Begins("sch") => (IsFirst ? "ATS" : "TS", 4),
        'w' when IsFirst && (IsVowel(1) || Letter(1) == 'h') => ("A", 1),
        'x' => IsFirst ? ("S", 1) : Absorbing("KS", "cx"),
        'z' => Letter(1) == 'h' ? ("J", 2) : Absorbing("S", "z"),
        _ => ("", 1),
    };

    private readonly Sound ReadC() => Letter(1) switch
    {
        'h' => (IsHardCh() ? "K" : "X", 2),
        'a' when IsFirst && Begins("caesar") => ("S", 2),
        'z' when !IsAt(-2, "wicz") => ("S", 2),
        'c' when IsAt(2, "ia") => ("X", 3),

        // "McClellan" and "McCein" have a name of their own after the prefix.
        'c' when _position == 1 && Begins("m") => ("K", IsAmong(2, "ei") ? 1 : 2),

        // "accident" and "succeed", but Italian "bacci".
        'c' when IsAmong(2, "ieh") && !IsAt(2, "hu") => ((_position == 1 && Begins("a")) || IsAt(-1, "uccee", "ucces") ? "KS" : "X", 3),
        'c' or 'k' or 'g' or 'q' => ("K", 2),
        'i' or 'e' or 'y' => ("S", 2),
        ' ' when IsAmong(2, "cqg") => ("K", 3),
        _ => ("K", 1),
    };

    private readonly bool IsHardCh()
    {
        bool isGermanAch = _position > 1 && !IsVowel(-2) && Letter(-1) == 'a' && (!IsAmong(2, "ie") || IsAt(-2, "bacher", "macher"));
        bool isGreek = IsAt(-2, "orches", "archit", "orchid")
            || (IsFirst ? IsAt(2, "arac", "aris", "or", "ym", "em") && !Begins("chore") : IsAt(2, "ae"));
        bool isBeforeConsonant = IsAmong(2, "ts") || ((IsFirst || IsAmong(-1, "aoue")) && IsAmong(2, "lrnmbhfvw "));
        return isGermanAch || isGreek || isBeforeConsonant || IsAt(2, "ia") || _hasGermanicStart || Begins("mc");
    }

    private readonly Sound ReadG() => Letter(1) switch
    {
        'h' => (CodeOfGh(), 2),
        'n' => (_isSlavicOrGermanic || (_position == 1 && IsVowel(-1)) || IsAt(2, "ey") ? "KN" : "N", 2),
        'l' when Letter(2) == 'i' && !_isSlavicOrGermanic => ("KL", 2),
        'e' or 'i' or 'y' => (IsHardGBeforeFrontVowel() ? "K" : "J", 2),

        // Italian "Biaggi".
        'g' when IsAt(-1, "aggi", "oggi") && !_hasGermanicStart => ("J", 2),
        _ => Absorbing("K", "g"),
    };

    private readonly bool IsHardGBeforeFrontVowel() =>
        _hasGermanicStart || IsAt(1, "et")
        || (IsFirst && IsAt(1, "y", "es", "ep", "eb", "el", "ey", "ib", "il", "in", "ie", "ei", "er"))
        || (IsAt(1, "er", "y") && !Begins("danger", "ranger", "manger") && !IsAt(-1, "e", "i", "rgy", "ogy"));

    private readonly string CodeOfGh() => Letter(-1) switch
    {
        _ when IsFirst => Letter(2) == 'i' ? "J" : "K",
        _ when !IsVowel(-1) => "K",

        // "Hugh", "bough", "Broughton".
        _ when IsAmong(-2, "bhd") || IsAmong(-3, "bhd") || IsAmong(-4, "bh") => "",

        // "laugh", "tough".
        'u' when IsAmong(-3, "cglrt") => "F",
        'i' => "",
        _ => "K",
    };

    private readonly Sound ReadJ()
    {
        if (Begins("san ") || IsAt(0, "jose"))
        {
            return (Begins("san ") || (IsFirst && Letter(4) == ' ') ? "H" : "J", 1);
        }

        return Absorbing(IsFirst || IsLast || !(IsAmong(1, "ltksnmbz") || IsAmong(-1, "skl")) ? "J" : "", "j");
    }

    private readonly Sound ReadS() => Letter(1) switch
    {
        // "island", "Carlysle".
        'l' when IsAmong(-1, "iy") => ("", 1),
        'u' when IsFirst && Begins("sugar") => ("X", 1),
        'h' => (IsAt(2, "eim", "oek", "olm", "olz") ? "S" : "X", 2),
        'i' when IsAmong(2, "oa") => ("S", 3),

        // Dutch "school" and "schuyler".
        'c' when Letter(2) == 'h' => (IsAt(3, "oo", "uy", "ed", "em") ? "SK" : "X", 3),
        'c' => (IsAmong(2, "iey") ? "S" : "SK", 3),

        // French "Artois".
        _ when IsLast && IsAt(-2, "ai", "oi") => ("", 1),
        _ => Absorbing("S", "sz"),
    };

    /// <summary>A sound that also covers the next letter, if that is one of <paramref name="letters"/>.</summary>
    private readonly Sound Absorbing(string code, string letters) => (code, IsAmong(1, letters) ? 2 : 1);

    /// <summary>The letter at a distance from the current one. Spaces follow the word, so that a rule can name its end.</summary>
    private readonly char Letter(int offset) => (_position + offset) switch
    {
        < 0 => '\0',
        int index => index < _word.Length ? (char)_word[index] : ' ',
    };

    private readonly bool IsAmong(int offset, string letters) => letters.Contains(Letter(offset));

    private readonly bool IsVowel(int offset) => Letter(offset) is 'a' or 'e' or 'i' or 'o' or 'u' or 'y';

    private readonly bool Begins(params ReadOnlySpan<string> texts) => IsAt(-_position, texts);

    private readonly bool IsAt(int offset, params ReadOnlySpan<string> texts)
    {
        foreach (string text in texts)
        {
            int equal = 0;
            while (equal < text.Length && Letter(offset + equal) == text[equal])
            {
                equal++;
            }

            if (equal == text.Length)
            {
                return true;
            }
        }

        return false;
    }
}
